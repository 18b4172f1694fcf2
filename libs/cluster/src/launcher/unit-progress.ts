import type { Milliseconds } from '@orrery/runtime';
import type { RevisionHistory, UnitStatus } from '@orrery/service';

/** A consumer with a filter may need two idle heartbeats to learn that it has missed nothing. */
export const laggingAfter: Milliseconds = 20_000;

/** Adds its lag to each unit that reports a revision. One that stays behind is not healthy, whatever it says itself. */
export function withLag(units: readonly UnitStatus[], revisions: RevisionHistory): UnitStatus[] {
  const latest = Math.max(revisions.latest, ...units.map(({ revision = 0 }) => revision));
  const due = revisions.before(laggingAfter);
  return units.map((unit) => {
    if (unit.revision === undefined) return unit;
    const lag = latest - unit.revision;
    const isLagging = unit.healthy && unit.revision < due;
    return { ...unit, lag, ...(isLagging && { healthy: false, message: `${lag} revisions behind storage` }) };
  });
}

type Elected = Pick<UnitStatus, 'service' | 'state' | 'healthy'> & { readonly leader?: boolean | undefined };

/** A service whose instances all stand by does no work. */
export function withLeaderCheck<Unit extends Elected>(units: readonly Unit[]): Unit[] {
  const standsBy = (service: string): boolean =>
    units.every((unit) => unit.service !== service || unit.state !== 'running' || unit.leader === false);
  return units.map((unit) =>
    unit.healthy && unit.leader === false && standsBy(unit.service)
      ? { ...unit, healthy: false, message: 'no instance leads', reason: 'Leaderless' }
      : unit,
  );
}
