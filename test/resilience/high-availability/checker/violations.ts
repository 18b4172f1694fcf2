import { type History, type List, type Probe, positionOf, type Read, type Span, type Version } from './history.ts';

export interface Violation {
  readonly rule:
    | 'lost write'
    | 'stale read'
    | 'missed event'
    | 'duplicated event'
    | 'reordered event'
    | 'forked history'
    | 'needless 410'
    | 'falsely healthy'
    | 'stalled'
    | 'no recovery';
  readonly at: number;
  readonly detail: string;
}

/** Nothing may report health when reads have failed for longer. */
const failingMaxMs = 5_000;
/** A server that has just recovered is healthy before the next GET shows it. */
const nextReadMs = 1_000;

/** A time in which these endpoints lost the past from which watches resume, and may respond with 410. */
export interface HistoryLoss extends Span {
  readonly endpoints: readonly string[];
}

type Seen = Version & { readonly at: number };

/** `final` is a list from after the last write, whose revision the watches were given time to reach. */
export function violationsOf(history: History, final: List, losses: readonly HistoryLoss[]): Violation[] {
  const acknowledged = history.writes.flatMap(({ acknowledged, end }) =>
    acknowledged ? [{ ...acknowledged, at: end }] : [],
  );
  const endedAt = history.writes.at(-1)?.end ?? 0;
  // A write without a response counts as soon as anybody has seen it.
  const seen = [
    ...acknowledged,
    ...history.watches.flatMap(({ events }) => events),
    ...final.items.map((item) => ({ ...item, at: endedAt })),
  ];
  const committed = new Map(seen.toReversed().map((version) => [version.revision, version]));
  const all = [...committed.values()];
  return [
    ...lostWrites(all, final, 'the final list'),
    ...history.watches.flatMap(({ list, endpoint }) =>
      lostWrites(
        all.filter(({ revision }) => revision <= list.revision),
        list,
        `the list of ${endpoint} at ${list.revision}`,
      ),
    ),
    ...forks(seen, committed),
    ...disorder(history),
    ...missedEvents(history, all),
    ...needlessExpiries(history, losses),
    ...staleReads(history),
    ...falseHealth(history),
  ].sort((one, other) => one.at - other.at);
}

/** Nothing is ever deleted, so each object is listed as written, or newer. */
function lostWrites(written: readonly Seen[], { items }: List, where: string): Violation[] {
  const listed = new Map(items.map(({ name, revision }) => [name, revision]));
  return written
    .filter(({ name, revision }) => (listed.get(name) ?? 0) < revision)
    .map(({ name, revision, at }) => ({ rule: 'lost write', at, detail: `${name}@${revision} is not in ${where}` }));
}

function forks(seen: readonly Seen[], committed: ReadonlyMap<number, Seen>): Violation[] {
  return seen.flatMap(({ revision, writeId, at }): Violation[] => {
    const first = committed.get(revision)?.writeId;
    const detail = `revision ${revision} is both ${first} and ${writeId}`;
    return first === writeId ? [] : [{ rule: 'forked history', at, detail }];
  });
}

function disorder({ watches }: History): Violation[] {
  const found: Violation[] = [];
  for (const { endpoint, list, events } of watches) {
    const delivered = new Set<string>();
    let position = list.revision;
    for (const { revision, writeId, at } of events) {
      const detail = `${endpoint} sent ${writeId}@${revision} after ${position}`;
      if (delivered.has(writeId)) found.push({ rule: 'duplicated event', at, detail });
      else if (revision <= position) found.push({ rule: 'reordered event', at, detail });
      delivered.add(writeId);
      position = Math.max(position, revision);
    }
  }
  return found;
}

/** A watch that expired owes what lies before its last event; any other owes everything after its list. */
function missedEvents({ watches }: History, committed: readonly Seen[]): Violation[] {
  return watches.flatMap((watch) => {
    const { endpoint, list, events, expiredAt } = watch;
    const last = expiredAt === undefined ? Number.POSITIVE_INFINITY : positionOf(watch);
    const delivered = new Set(events.map(({ revision }) => revision));
    return committed
      .filter(({ revision }) => revision > list.revision && revision <= last && !delivered.has(revision))
      .map(({ name, revision, at }) => ({ rule: 'missed event', at, detail: `${name}@${revision} at ${endpoint}` }));
  });
}

function needlessExpiries({ watches }: History, losses: readonly HistoryLoss[]): Violation[] {
  return watches.flatMap((watch): Violation[] => {
    const { endpoint, expiredAt: at } = watch;
    if (at === undefined) return [];
    if (losses.some(({ start, end, endpoints }) => start <= at && at <= end && endpoints.includes(endpoint))) return [];
    return [{ rule: 'needless 410', at, detail: `${endpoint} did not resume at ${positionOf(watch)}` }];
  });
}

function staleReads({ reads }: History): Violation[] {
  return reads
    .filter(({ outcome }) => outcome === 'stale')
    .map(({ endpoint, end }) => ({ rule: 'stale read', at: end, detail: `404 from ${endpoint}` }));
}

function falseHealth({ reads, probes }: History): Violation[] {
  return [...Map.groupBy(reads, ({ endpoint }) => endpoint)].flatMap(([endpoint, own]) =>
    probes
      .filter(({ source, isHealthy }) => isHealthy && (source === endpoint || source === 'status'))
      .flatMap((probe): Violation[] => {
        const failingMs = Math.round(failingBefore(probe, own));
        const who = probe.source === 'status' ? 'orrery status' : '/readyz';
        const detail = `${who}, after GETs at ${endpoint} had failed for ${failingMs} ms`;
        return failingMs > failingMaxMs ? [{ rule: 'falsely healthy', at: probe.start, detail }] : [];
      }),
  );
}

/** For how long all reads had failed when the probe began; 0 if one succeeded right after it. */
function failingBefore(probe: Probe, reads: readonly Read[]): number {
  let succeededAt = Number.NEGATIVE_INFINITY;
  for (const { outcome, end } of reads) {
    if (outcome === 'ok' && end <= probe.end + nextReadMs) succeededAt = Math.max(succeededAt, end);
  }
  let failingSince = probe.start;
  for (const { outcome, start } of reads) {
    if (outcome === 'failed' && start >= succeededAt) failingSince = Math.min(failingSince, start);
  }
  return probe.start - failingSince;
}
