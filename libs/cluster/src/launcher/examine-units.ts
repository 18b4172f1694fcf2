import { RemoteError } from '@orrery/bus';
import { type Examination, hasOwnTrouble } from '@orrery/diagnosis/basics';
import { hasRoutes } from '@orrery/nats-server';
import type { statusv1 } from '@orrery/proto';
import type { Host, Milliseconds } from '@orrery/runtime';
import type { Unit, UnitStatus } from '@orrery/service';
import type { ClusterLauncher } from './cluster-launcher.ts';
import { askOnce, healthOf } from './service-status.ts';

/** Several, so that lost messages show. */
const probesPerRound = 4;
/** With more instances, each gets one probe a round. */
const closelyProbedMax = 100;
/** An instance that responds to all probes within this gets no second round. */
const promptWithin: Milliseconds = 250;
const probeTimeout: Milliseconds = 1_200;
/** Of the second round, in which a slow instance is told from a silent one. */
const patientTimeout: Milliseconds = 2_500;
const troubleMemory: Milliseconds = 30_000;

/** When an examination last found a unit sick. Others need time to recover from that, and are not to blame meanwhile. */
const troubledAt = new WeakMap<KnownUnit, Milliseconds>();

type KnownUnit = Pick<Unit, 'instance' | 'crashAges' | 'monitoringUrl'>;
type Launcher = Pick<ClusterLauncher, 'status' | 'bus' | 'subjects'> & {
  readonly allUnits: readonly KnownUnit[];
  readonly allPlans: readonly Record<'unit' | 'service' | 'instance', string>[];
};
type Response = Awaited<ReturnType<typeof probe>>;

export type ExaminedUnit = UnitStatus & { readonly examination?: Examination };

/** The launcher's status, with what a closer look at each instance shows. It takes about four seconds if one is silent. */
export async function examineUnits(launcher: Launcher, host: Pick<Host, 'clock'>): Promise<ExaminedUnit[]> {
  const count = launcher.allPlans.length > closelyProbedMax ? 1 : probesPerRound;
  const probed = launcher.allPlans.map(async ({ unit, service, instance }) => {
    const round = (timeoutMs: Milliseconds) =>
      Promise.all(
        Array.from({ length: count }, () =>
          probe(launcher, launcher.subjects.status(service, instance), timeoutMs, host),
        ),
      );
    const first = await round(probeTimeout);
    const isPrompt = first.every((response) => response && response.tookMs <= promptWithin);
    return [unit, isPrompt ? [first] : [first, await round(patientTimeout)]] as const;
  });
  const routed = launcher.allUnits.map(
    async ({ instance, monitoringUrl }) =>
      [instance, monitoringUrl ? await hasRoutes(monitoringUrl, probeTimeout) : undefined] as const,
  );
  // Before the launcher has a bus, all that there is to say is in its status.
  const [units, all, routes] = await Promise.all([
    launcher.status(),
    Promise.all(probed).catch(() => []),
    Promise.all(routed),
  ]);
  const [rounds, routesOf] = [new Map(all), new Map(routes)];
  const byName = new Map(launcher.allUnits.map((unit) => [unit.instance, unit]));
  return units.map((status) => {
    const unit = byName.get(status.instance);
    const known = { crashAges: unit?.crashAges ?? [], hasRoutes: routesOf.get(status.instance) };
    const examined = withResponses(status, rounds.get(status.instance), known);
    return unit ? withPastTrouble(examined, unit, host.clock.monotonic()) : examined;
  });
}

function withPastTrouble(
  examined: UnitStatus & { examination: Examination },
  unit: KnownUnit,
  now: Milliseconds,
): ExaminedUnit {
  const age = Math.round(now - (troubledAt.get(unit) ?? Number.NEGATIVE_INFINITY));
  if (hasOwnTrouble(examined)) troubledAt.set(unit, now);
  return age < troubleMemory ? { ...examined, examination: { ...examined.examination, troubleAgeMs: age } } : examined;
}

async function probe({ bus }: Launcher, subject: string, timeoutMs: Milliseconds, { clock }: Pick<Host, 'clock'>) {
  const sentAt = clock.monotonic();
  const status = await askOnce(bus, subject, timeoutMs).catch((error: unknown) => {
    // An instance that fails its status is as good as silent.
    if (error instanceof RemoteError) return undefined;
    throw error;
  });
  return status && { status, tookMs: Math.round(clock.monotonic() - sentAt), receivedAt: clock.now() };
}

function withResponses(
  unit: UnitStatus,
  rounds: readonly (readonly Response[])[] | undefined,
  known: Pick<Examination, 'crashAges' | 'hasRoutes'>,
) {
  const last = rounds?.flat().findLast((response) => response !== undefined);
  const { ownProcess, nowMs, symptoms = [] }: Partial<statusv1.StatusResponse> = last?.status ?? {};
  const examination: Examination = {
    ...known,
    symptoms,
    responseTimes: rounds?.map((round) => round.map((response) => response?.tookMs ?? null)),
    // In the launcher's process, services have the cluster's adjustable clock.
    clockOffsetMs: last && ownProcess && nowMs ? nowMs - last.receivedAt : undefined,
  };
  // The status had less patience.
  const isLate = last && unit.state === 'running' && !unit.healthy && unit.version === '';
  return { ...unit, ...(isLate && healthOf(last.status)), examination };
}
