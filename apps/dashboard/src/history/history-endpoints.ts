import { agoOf, checkedRevision, diff, type Moment, refOf, resolveMoment, why } from '@orrery/history';
import { formatMicroTime } from '@orrery/runtime';
import {
  type Context,
  call,
  count,
  type FeedContext,
  feed,
  flag,
  historyOf,
  moment,
  objectRef,
  optional,
  poll,
  text,
} from '../endpoint/index.ts';
import { activityMarks, timeOf } from './activity.ts';
import { ChangeLog, type ChangePage, stepFrom } from './change-log.ts';
import { filteredDiff } from './filtered-diff.ts';
import { type OperationMark, operationMarks } from './operation-marks.ts';
import { waterfallOf, wholeFieldList } from './writes.ts';

const activityIntervalMs = 1000;
const changesIntervalMs = 250;
const stepsMax = 100;

export const historyEndpoints = {
  'history.time': call({ revision: count }, ({ revision }, context) => timeOf(historyOf(context), revision)),

  'history.resolve': call({ when: text }, ({ when }, context) => resolve(when, context)),

  'history.step': call({ from: count, steps: count, isBack: flag }, ({ from, steps, isBack }, context) =>
    stepFrom(historyOf(context), from, Math.min(Math.max(steps, 1), stepsMax) * (isBack ? -1 : 1)),
  ),

  'history.activity': feed({}, (_, context: FeedContext<Moment[]>) => {
    const history = historyOf(context);
    return poll(context, activityIntervalMs, async () => activityMarks(history, await history.span()));
  }),

  'history.operations': feed({}, (_, context: FeedContext<OperationMark[]>) => {
    const history = historyOf(context);
    return poll(context, activityIntervalMs, () => operationMarks(history));
  }),

  'history.changes': feed(
    { at: moment, all: flag, system: optional(flag), byUsers: optional(flag), search: text },
    async ({ at, ...filter }, context: FeedContext<ChangePage>) => {
      const history = historyOf(context);
      const log = new ChangeLog(history, filter);
      if (at !== 'live') return context.send(await log.upTo(await revisionOf(at, context), context.signal));
      await poll(context, changesIntervalMs, async () =>
        log.upTo((await history.span()).last.revision, context.signal),
      );
    },
  ),

  'history.diff': call(
    { from: text, at: moment, all: flag, system: optional(flag), namespace: optional(text), kind: optional(text) },
    async ({ from, at, ...filter }, context) => {
      const history = historyOf(context);
      const last = await revisionOf(at, context);
      const first = await resolve(at === 'live' ? from : await countedFrom(last, from, context), context);
      return {
        from: { revision: first, timeMs: await timeOf(history, first) },
        to: { revision: last, timeMs: await timeOf(history, last) },
        ...(await filteredDiff(history, first, last, filter)),
      };
    },
  ),

  'history.fields': call({ ...objectRef, from: count, to: count }, async ({ from, to, ...ref }, context) => {
    const [first, last] = [await revisionOf(from, context), await revisionOf(to, context)];
    const { objects } = await diff(historyOf(context), first, last, ref);
    return wholeFieldList(objects[0]?.fields ?? []);
  }),

  'history.why': call({ ...objectRef, field: optional(text), at: moment }, async (input, context) => {
    const at = await revisionOf(input.at, context);
    const { origin, steps } = await why(historyOf(context), refOf(input), { field: input.field, at });
    return { origin, steps: waterfallOf(steps, input.field) };
  }),
};

/** In a recording, durations count back from its end. */
function resolve(when: string, context: Context): Promise<number> {
  return resolveMoment(historyOf(context), when, context.session.api && context.host.clock.now());
}

/** A duration before that revision, as a time. Any other form stays as it is. */
async function countedFrom(revision: number, when: string, context: Context): Promise<string> {
  const ago = /^#?\d+$/.test(when) ? undefined : agoOf(when);
  if (ago === undefined) return when;
  const history = historyOf(context);
  const timeMs = (await timeOf(history, revision)) - ago;
  return timeMs < (await history.span()).first.timeMs ? 'start' : formatMicroTime(timeMs);
}

async function revisionOf(at: number | 'live', context: Context): Promise<number> {
  const span = await historyOf(context).span();
  return at === 'live' ? span.last.revision : checkedRevision(span, at);
}
