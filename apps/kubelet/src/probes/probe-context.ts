import type { KubernetesRelease } from '@orrery/api/objects';
import type { Cri } from '@orrery/cri';
import type { Clock, Timers } from '@orrery/runtime';
import type { SavePause } from '@orrery/service';
import type { PodEvents } from '../events/pod-events.ts';
import type { ProbeMetrics } from '../stats/probe-metrics.ts';
import type { ProbeNetwork } from './probe-network.ts';

/** What probes need of the node. */
export interface ProbeContext {
  readonly release: KubernetesRelease;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly cri: Cri;
  readonly probeNetwork: ProbeNetwork;
  readonly savePause: SavePause;
  readonly events: PodEvents;
  readonly metrics: ProbeMetrics;
}
