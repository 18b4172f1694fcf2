import { checkOptionNames } from '@orrery/controller';
import {
  type LogLine,
  type LogPage,
  type LogQuery,
  LogSearch,
  type LogSearchParts,
  unavailableText,
} from '@orrery/log-search';
import { ConditionNotMetError, type Milliseconds } from '@orrery/runtime';
import { type WithMilliseconds, withDurationTexts } from './duration-texts.ts';
import type { ClusterWaits } from './waits/cluster-waits.ts';

const queryFields = Object.keys({
  ...{ text: true, regex: true, origin: true, namespace: true, labelSelector: true, pod: true },
  ...{ container: true, service: true, node: true, since: true, until: true, limit: true },
} satisfies Record<keyof LogQuery, true>);

/** What `cluster.searchLogs` and `waitForLog` look for. */
export type TestLogQuery = WithMilliseconds<LogQuery, 'since' | 'until'>;

const logQueryOf = (query: TestLogQuery) => withDurationTexts(query, ['since', 'until']) as LogQuery;

/** Searches the log collectors of a test cluster. */
export class TestLogSearch {
  constructor(
    private readonly parts: Omit<LogSearchParts, 'nodes'>,
    private readonly nodes: readonly string[],
    private readonly waits: ClusterWaits,
  ) {}

  async search(query: TestLogQuery): Promise<LogPage> {
    return this.waits.settle(this.searchFor('cluster.searchLogs', query).search(logQueryOf(query)));
  }

  async waitFor(query: TestLogQuery, timeout: Milliseconds): Promise<LogLine> {
    const search = this.searchFor('cluster.waitForLog', query);
    const done = new AbortController();
    let problems: string[] = [];
    const found = new Promise<LogLine>((resolve, reject) => {
      const onPage = ({ lines, unavailable }: LogPage): void => {
        problems = unavailableText(unavailable);
        const newest = lines.at(-1);
        if (newest) resolve(newest);
      };
      search.follow({ ...logQueryOf(query), limit: 1 }, done.signal, onPage).catch(reject);
    });
    try {
      return await this.waits.within(found, timeout);
    } catch (error) {
      if (!(error instanceof ConditionNotMetError)) throw error;
      throw new ConditionNotMetError(
        [`${error.message}: waitForLog ${JSON.stringify(query)}`, ...this.waits.pauseNote(), ...problems].join('\n'),
      );
    } finally {
      done.abort();
    }
  }

  private searchFor(method: string, query: TestLogQuery): LogSearch {
    checkOptionNames(method, query, queryFields);
    if (this.nodes.length === 0)
      throw new Error(`${method}: this cluster has no log collector; start it with { logCollector: true }`);
    return new LogSearch({ ...this.parts, nodes: async () => this.nodes });
  }
}
