import {
  type LogLine,
  type LogPage,
  LogQueryError,
  LogSearch,
  nodesToSearch,
  unavailableText,
} from '@orrery/log-search';
import type { Milliseconds } from '@orrery/runtime';
import { visibleText } from '@orrery/runtime';
import {
  apiOf,
  type Context,
  clusterOf,
  type FeedContext,
  Frames,
  feed,
  oneOf,
  optional,
  RequestError,
  text,
} from '../endpoint/index.ts';
import { logLineOf } from '../orrery/orrery-endpoints.ts';

/** Of the first message, and of each further one: the page shows no more. */
const limit = 500;
const frameMs: Milliseconds = 200;

export type FoundLine = Omit<LogLine, 'labels' | 'podUid'>;

/** What is new since the last message. */
export interface FoundLines {
  readonly lines: readonly FoundLine[];
  readonly limit: number;
  readonly hasMore: boolean;
  /** All that hold now. */
  readonly problems: readonly string[];
}

const maybe = optional(text);
const query = {
  ...{ text: maybe, regex: maybe, since: maybe, until: maybe, node: maybe, service: maybe },
  ...{ namespace: maybe, labelSelector: maybe, pod: maybe, container: maybe },
  origin: oneOf('pods', 'services'),
};

export const logEndpoints = {
  /** For administrators. It follows, unless the query has an end. */
  'logs.search': feed(query, async (input, context: FeedContext<FoundLines>) => {
    const search = searchOf(context);
    try {
      if (input.until) return await context.send(foundIn(await search.search({ ...input, limit }, context.signal)));
      const frames = new Frames(context, frameMs);
      let unsent: LogPage | undefined;
      const gather = (page: LogPage): void => {
        const lines = [...(unsent?.lines ?? []), ...page.lines];
        const hasMore = page.hasMore || unsent?.hasMore === true || lines.length > limit;
        unsent = { ...page, lines: lines.slice(-limit), hasMore };
        frames.changed();
      };
      const take = () => {
        const page = unsent;
        unsent = undefined;
        return page && foundIn(page);
      };
      await Promise.all([search.follow({ ...input, limit }, context.signal, gather), frames.run(take)]);
    } catch (error) {
      throw error instanceof LogQueryError ? new RequestError('invalid', error.message) : error;
    }
  }),
};

function searchOf(context: Context): LogSearch {
  if (!context.session.isAdmin)
    throw new RequestError('forbidden', "Searching logs is for administrators. A pod's Logs tab shows its own.");
  const { bus, subjects, units = [], otherHosts } = clusterOf(context);
  const { host } = context;
  const planned = units.filter(({ service }) => service === 'log-collector').map(({ instance }) => instance);
  return new LogSearch({
    bus,
    subjects,
    host,
    nodes: async () => {
      await otherHosts?.refresh();
      return nodesToSearch(apiOf(context).client, planned, host.timers);
    },
    elsewhere: (...request) => otherHosts?.search(...request),
  });
}

function foundIn({ lines, hasMore, unavailable }: LogPage): FoundLines {
  const shown = lines.map(({ labels: _labels, podUid: _podUid, ...line }) => ({
    ...line,
    message: (line.service && serviceText(line.message)) || line.message.split('\n').map(visibleText).join('\n'),
  }));
  return { lines: shown, limit, hasMore, problems: unavailableText(unavailable) };
}

/** `undefined` for text that no logger wrote, such as a crash report. */
function serviceText(message: string): string | undefined {
  try {
    const fields = JSON.parse(message);
    if (typeof fields?.message !== 'string') return undefined;
    const { level, text: rest } = logLineOf(fields);
    return `${visibleText(level).toUpperCase().padEnd(5)} ${rest}`;
  } catch {
    return undefined;
  }
}
