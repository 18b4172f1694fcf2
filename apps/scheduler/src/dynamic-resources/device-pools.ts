import {
  type Device,
  type DeviceTaintRule,
  matchesAnyTerm,
  type Node,
  type NodeSelector,
  type ResourceSlice,
  taintsByRules,
} from '@orrery/api/objects';

/** A device with where it comes from. */
export interface PooledDevice {
  /** `driver/pool/device` */
  readonly id: string;
  readonly device: Device;
  readonly slice: ResourceSlice;
  readonly pool: Pool;
}

/** The devices that one driver manages together. */
export interface Pool {
  /** `driver/pool` */
  readonly id: string;
  /** Why no device of it can be had at the moment: its driver is replacing the slices, or they contradict each other. */
  readonly problem?: 'being updated' | 'invalid';
  /** On all nodes. */
  readonly devices: readonly PooledDevice[];
  /** What partitions of devices share: counters by the name of their set. */
  readonly counterSets: ReadonlyMap<string, Readonly<Record<string, { readonly value: string }>>>;
}

/** A pool as seen from one node. */
export interface NodePool extends Pick<Pool, 'id' | 'problem'> {
  readonly devices: readonly PooledDevice[];
}

/** All pools, from the slices that drivers publish. Of each pool the newest generation counts. */
export class DevicePools {
  private readonly everywhere: Pool[] = [];
  private readonly byNode = new Map<string, Pool[]>();

  constructor(slices: readonly ResourceSlice[], rules: readonly DeviceTaintRule[] = []) {
    const tainted = rules.length === 0 ? slices : slices.map((slice) => withTaints(slice, rules));
    const pools = Map.groupBy(tainted, ({ spec }) => `${spec.driver}/${spec.pool.name}`);
    const sorted = [...pools].sort(([a], [b]) => (a < b ? -1 : 1)).map(([id, ofPool]) => poolOf(id, ofPool));
    // Devices that have to be prepared first are the second choice.
    for (const { pool, newest } of sorted.sort((a, b) => Number(isSlow(a.pool)) - Number(isSlow(b.pool)))) {
      const nodes = new Set(newest.map(({ spec }) => spec.nodeName ?? ''));
      if (nodes.has('')) this.everywhere.push(pool);
      else for (const name of nodes) this.byNode.set(name, [...(this.byNode.get(name) ?? []), pool]);
    }
  }

  /** The pools with devices that the node can reach. */
  on(node: Node): NodePool[] {
    return [...(this.byNode.get(node.metadata.name) ?? []), ...this.everywhere].flatMap(({ id, problem, devices }) => {
      const reachable = devices.filter((one) => isReachable(one, node));
      return reachable.length === 0 ? [] : [{ id, problem, devices: reachable }];
    });
  }
}

function withTaints(slice: ResourceSlice, rules: readonly DeviceTaintRule[]): ResourceSlice {
  const { driver, pool } = slice.spec;
  const devices = slice.spec.devices?.map((device) => ({
    ...device,
    taints: [...(device.taints ?? []), ...taintsByRules(rules, { driver, pool: pool.name, device: device.name })],
  }));
  return { ...slice, spec: { ...slice.spec, devices } };
}

function poolOf(id: string, slices: readonly ResourceSlice[]): { pool: Pool; newest: ResourceSlice[] } {
  const generation = Math.max(...slices.map(({ spec }) => spec.pool.generation));
  const newest = slices
    .filter(({ spec }) => spec.pool.generation === generation)
    .sort((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1));
  const devices: PooledDevice[] = [];
  const counterSets = new Map(
    newest.flatMap(({ spec }) => (spec.sharedCounters ?? []).map(({ name, counters }) => [name, counters] as const)),
  );
  const isComplete = newest.length === newest[0]?.spec.pool.resourceSliceCount;
  const pool: Pool = { id, devices, counterSets, problem: isComplete ? undefined : 'being updated' };
  for (const slice of newest) {
    for (const device of slice.spec.devices ?? []) devices.push({ id: `${id}/${device.name}`, device, slice, pool });
  }
  const isValid = new Set(devices.map((one) => one.id)).size === devices.length;
  if (isComplete && !isValid) Object.assign(pool, { problem: 'invalid' });
  return { pool, newest };
}

function isSlow({ devices }: Pool): boolean {
  return devices.some(({ device }) => (device.bindingConditions ?? []).length > 0);
}

function isReachable({ device, slice: { spec } }: PooledDevice, node: Node): boolean {
  return isMeant(spec.perDeviceNodeSelection ? device : spec, node);
}

function isMeant(place: { nodeName?: string; allNodes?: boolean; nodeSelector?: NodeSelector }, node: Node): boolean {
  if (place.allNodes || place.nodeName === node.metadata.name) return true;
  return place.nodeSelector !== undefined && matchesAnyTerm(place.nodeSelector.nodeSelectorTerms, node);
}
