import { call, count, historyOf } from '../endpoint/index.ts';

export const historyEndpoints = {
  'history.time': call({ revision: count }, async ({ revision }, context) => {
    const history = historyOf(context);
    const [change] = await history.changes({ upTo: revision, limit: 1, newestFirst: true });
    return change?.timeMs ?? (await history.span()).first.timeMs;
  }),
};
