import { isUnanswered, RemoteError } from '@orrery/bus';
import { statusv1 } from '@orrery/proto';
import { type FaultState, Request, Response } from '@orrery/proto/chaos';
import type { Clock, Milliseconds, Timers } from '@orrery/runtime';
import type { ClusterBus, PlannedUnit } from '../endpoint/index.ts';
import type { Flow, Health, InstanceView } from './picture.ts';
import { TrafficRates } from './traffic-rates.ts';

const responseTimeout: Milliseconds = 1_500;
/** However many viewers there are, an instance is not polled more often. */
const pollIntervalMin: Milliseconds = 400;
/** After so long without a poll, what is known of an instance is dropped. */
const staleAfter: Milliseconds = 15_000;
/** As in `orrery status`: a consumer with a filter may need two idle heartbeats to learn that it has missed nothing. */
const laggingAfter: Milliseconds = 20_000;

interface Observation {
  polledAt: Milliseconds;
  polling: Promise<void> | undefined;
  /** The last response, also of an instance that is silent now. */
  status: statusv1.StatusResponse | undefined;
  isSilent: boolean;
  /** `undefined`: it does not respond on its chaos subject either. */
  faults: readonly FaultState[] | undefined;
  rates: TrafficRates;
  /** A revision that it has not reached, and since when that exists. */
  due: { readonly revision: number; readonly since: Milliseconds } | undefined;
}

/** Polls instances on their status and chaos subjects, only on demand. */
export class InstanceMonitor {
  private readonly observations = new Map<string, Observation>();
  private newestRevision = 0;

  /** `clock` and `timers` are real, also where the cluster's are virtual and stand still. */
  constructor(
    private readonly cluster: ClusterBus,
    private readonly clock: Clock,
    private readonly timers: Timers,
  ) {}

  /** Resolves when all have responded or timed out. */
  async poll(units: readonly PlannedUnit[]): Promise<void> {
    const now = this.clock.monotonic();
    for (const [unit, { polledAt }] of this.observations) {
      if (now - polledAt > staleAfter) this.observations.delete(unit);
    }
    await Promise.all(units.map((unit) => this.pollOnce(unit, now)));
  }

  viewOf({ unit, service }: PlannedUnit): InstanceView {
    const observation = this.observations.get(unit);
    const faults = (observation?.faults ?? []).map(({ kind, text, remainingMs }) => ({
      ...{ kind, text, remainingMs },
      canEnd: true,
    }));
    const { status, isSilent = false, due } = observation ?? {};
    if (!status) return { unit, service, faults, health: isSilent ? 'silent' : 'unknown' };
    const { version, processId, ownProcess = false, revision = status.consumedRevision } = status;
    const progress = revision === undefined ? undefined : { revision, lag: this.newestRevision - revision };
    const { clock } = this.cluster.host;
    const isLagging = !isSilent && due !== undefined && clock.monotonic() - due.since > laggingAfter;
    const lagCheck = { name: 'registry log', healthy: false, message: `${progress?.lag} revisions behind storage` };
    const checks = isLagging ? [...status.checks, lagCheck] : status.checks;
    const uptimeMs = Math.max(0, clock.now() - status.startedAtMs);
    return {
      ...{ unit, service, faults },
      health: isSilent ? 'silent' : isLagging ? 'unhealthy' : healthOf(status),
      leader: isSilent ? undefined : status.leader,
      status: { version, processId, uptimeMs, ownProcess, checks, progress },
    };
  }

  /** What `unit` sends and consumes, as flows of `body`. */
  flowsOf({ unit }: PlannedUnit, body: string): Flow[] {
    const observation = this.observations.get(unit);
    return observation && !observation.isSilent ? observation.rates.flowsOf(body) : [];
  }

  private pollOnce(unit: PlannedUnit, now: Milliseconds): Promise<void> | undefined {
    const observation = this.observations.getOrInsertComputed(unit.unit, unobserved);
    if (observation.polling || now - observation.polledAt < pollIntervalMin) return observation.polling;
    observation.polledAt = now;
    observation.polling = this.observe(unit, observation).finally(() => {
      observation.polling = undefined;
    });
    return observation.polling;
  }

  /** A partitioned instance still responds on its chaos subject. */
  private async observe({ service, instance }: PlannedUnit, observation: Observation): Promise<void> {
    const listFaults = async (): Promise<void> => {
      const list = Request.encode({ order: { $case: 'list', value: {} }, ownProcess: false }).finish();
      const data = await this.request(this.cluster.subjects.chaos(service, instance), list);
      observation.faults = data && Response.decode(data).faults;
    };
    const wasTroubled = observation.isSilent || observation.status?.faulted === true;
    const [data] = await Promise.all([
      this.request(this.cluster.subjects.status(service, instance), new Uint8Array()),
      wasTroubled && listFaults(),
    ]);
    observation.isSilent = data === undefined;
    if (data) this.record(observation, statusv1.StatusResponse.decode(data));
    else observation.rates = new TrafficRates();
    if (data && !observation.status?.faulted) observation.faults = [];
    else if (!wasTroubled) await listFaults();
  }

  private record(observation: Observation, status: statusv1.StatusResponse): void {
    if (status.startedAtMs !== observation.status?.startedAtMs) observation.rates = new TrafficRates();
    if (status.traffic) observation.rates.add(this.clock.monotonic(), status.traffic);
    observation.status = status;
    const { revision = status.consumedRevision } = status;
    this.newestRevision = Math.max(this.newestRevision, revision ?? 0);
    if (revision === undefined || revision >= (observation.due?.revision ?? 0)) observation.due = undefined;
    if (revision !== undefined && revision < this.newestRevision) {
      observation.due ??= { revision: this.newestRevision, since: this.cluster.host.clock.monotonic() };
    }
  }

  private async request(subject: string, data: Uint8Array): Promise<Uint8Array | undefined> {
    const late = new AbortController();
    const timer = this.timers.after(responseTimeout, () => late.abort());
    try {
      return await (this.cluster.otherHosts ?? this.cluster.bus).request(subject, data, { signal: late.signal });
    } catch (error) {
      if (late.signal.aborted || isUnanswered(error) || error instanceof RemoteError) return undefined;
      throw error;
    } finally {
      timer.cancel();
    }
  }
}

function unobserved(): Observation {
  const nothing = { polling: undefined, status: undefined, faults: undefined, due: undefined };
  return { ...nothing, polledAt: Number.NEGATIVE_INFINITY, isSilent: false, rates: new TrafficRates() };
}

function healthOf({ starting, healthy }: statusv1.StatusResponse): Health {
  if (starting) return 'starting';
  return healthy ? 'healthy' : 'unhealthy';
}
