import type { Service } from '@orrery/api/objects';
import type { ApiClient } from '@orrery/client';
import type { Cri } from '@orrery/cri';
import type { Disk, Host } from '@orrery/runtime';
import type { NodeRequests } from '../admission/node-requests.ts';
import type { PodCgroups } from '../cgroups/pod-cgroups.ts';
import type { NodePolicy } from '../configuration/node-policy.ts';
import type { PodRuntime } from '../cri/pod-runtime.ts';
import type { ClaimedDevices } from '../devices/claimed-devices.ts';
import type { ObjectSource } from '../environment/object-source.ts';
import type { PodEvents } from '../events/pod-events.ts';
import type { NodeHardware } from '../hardware/node-hardware.ts';
import type { ImagePuller } from '../images/image-puller.ts';
import type { NodeState } from '../node/node-state.ts';
import type { ProbeNetwork } from '../probes/probe-network.ts';
import type { KubeletDurations } from '../stats/kubelet-durations.ts';
import type { PodCounters } from '../stats/pod-counters.ts';
import type { ProbeMetrics } from '../stats/probe-metrics.ts';
import type { PodFolders } from '../volumes/pod-folders.ts';
import type { PodVolumes } from '../volumes/pod-volumes.ts';
import type { VolumeDriver } from '../volumes/volume-driver.ts';
import type { SandboxSettings } from './sandbox-config.ts';
import type { StatusWriter } from './status-writer.ts';

/** What all pod workers of one node share. */
export interface NodeContext {
  readonly host: Host;
  readonly api: ApiClient;
  readonly events: PodEvents;
  readonly cri: Cri;
  readonly runtime: PodRuntime;
  /** Prefix of container ids. */
  readonly runtimeName: string;
  readonly images: ImagePuller;
  readonly volumes: PodVolumes;
  readonly volumeDriver: VolumeDriver;
  readonly folders: PodFolders;
  readonly objects: ObjectSource;
  readonly statuses: StatusWriter;
  readonly probeNetwork: ProbeNetwork;
  readonly probeMetrics: ProbeMetrics;
  readonly counters: PodCounters;
  readonly durations: KubeletDurations;
  readonly podLogs: Disk;
  readonly sandbox: SandboxSettings;
  readonly policy: NodePolicy;
  readonly state: NodeState;
  readonly requests: NodeRequests;
  readonly cgroups: PodCgroups;
  readonly hardware: NodeHardware;
  readonly claimedDevices: ClaimedDevices;
  readonly nodeIp: string;
  readonly nodeIpv6: string | undefined;
  readonly machineHosts: string;
  readonly capacity: Readonly<Record<string, string>>;
  readonly allocatable: Readonly<Record<string, string>>;
  readonly memoryCapacity: number;
  services(): readonly Service[];
}
