import { ConfigMap } from '@orrery/api/objects';
import type { ApiClient } from '@orrery/client';
import { ok, type Question, violated } from './question.ts';

/**
 * Counts up in a ConfigMap, and reads before each write: a count below the last acknowledged one is a lost write, or a stale read. Each write names the
 * version that it replaces, so one that is carried out long after its timeout cannot set the count back.
 */
export function writesQuestion(api: ApiClient, namespace: string, name: string) {
  let acknowledged = 0;
  return {
    claim: 'the API takes writes, and loses none that it has acknowledged',
    needsAnswer: true,
    ask: async () => {
      const expected = acknowledged;
      const found = await api.get(ConfigMap, { namespace, name });
      const count = Number(found?.data?.count ?? 0);
      if (count < expected) return violated(`write ${expected} was acknowledged, but the API has only ${count}`);
      const data = { count: String(count + 1) };
      if (found) await api.update(ConfigMap, { ...found, data });
      else await api.create(ConfigMap, { metadata: { namespace, name }, data });
      acknowledged = Math.max(acknowledged, count + 1);
      return ok();
    },
  } satisfies Question;
}
