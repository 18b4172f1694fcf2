import {
  type AllocationResult,
  DeviceClass,
  DeviceTaintRule,
  deepEqual,
  type KubernetesRelease,
  Node,
  type Pod,
  ResourceClaim,
  ResourceSlice,
  resourceClaimName,
  resourceClaimsOfPod,
} from '@orrery/api/objects';
import type { Informers, Lister } from '@orrery/client';
import { parseDuration } from '@orrery/runtime';
import { type NodeInfo, PodInfo } from '../cluster-cache/node-info.ts';
import { amountOf } from '../cluster-cache/resource-amount.ts';
import {
  accepted,
  type Change,
  type FailedAttempt,
  forGood,
  normalizeByMax,
  type Plugin,
  type PluginContext,
  type PodOpinion,
  type PostFilterResult,
  wakeUp,
} from '../framework/plugin.ts';
import { whenItselfChanges, whenPodLeaves } from '../framework/wake-ups.ts';
import { exists, whenNodeIsLabelled } from '../volume-binding/volume-wake-ups.ts';
import { allocateDevices, type DeviceMarket } from './allocate-devices.ts';
import { ClaimWriter } from './claim-writer.ts';
import { type ClaimsInQuestion, claimsInQuestion, isIdle, isUsableOn } from './claims-in-question.ts';
import { DevicePools } from './device-pools.ts';
import { missingClass } from './device-requests.ts';
import { DeviceSelectors } from './device-selectors.ts';
import { type ExtendedResourceClaim, planExtendedResourceClaim } from './extended-resource-claim.ts';
import { type ClassOfResource, extendedResourceClasses } from './extended-resource-classes.ts';
import { preferenceScore } from './preference-score.ts';
import { PreparedDevices } from './prepared-devices.ts';

const elsewhere = forGood('resourceclaim not available on the node');
const notEnough = forGood('cannot allocate all claims');

export interface DynamicResourcesArgs {
  /** How long a pod keeps its place while devices are brought to its node, such as `90s`. Default ten minutes. */
  readonly bindingTimeout?: string;
}

/** What a pod would get on one node. */
interface NodePlan {
  /** Its claims that have no devices yet; that of `extended` is the last. */
  readonly wanting: readonly ResourceClaim[];
  /** In the order of `wanting`. */
  readonly allocations: readonly AllocationResult[];
  readonly extended?: ExtendedResourceClaim | undefined;
}

/** Pods go where the devices are that they claim or request as extended resources, and get them before they start. */
export class DynamicResources implements Plugin {
  readonly name = 'DynamicResources';
  readonly weight = 2;
  readonly wakeOn = [
    whenNodeIsLabelled,
    whenItselfChanges(),
    whenPodLeaves((_, gone) => resourceClaimsOfPod(gone).length > 0 || this.classesFor(new PodInfo(gone)).length > 0),
    wakeUp(Node, (pod) => this.classesFor(new PodInfo(pod)).length > 0, hasOtherAllocatable),
    wakeUp(ResourceClaim),
    wakeUp(ResourceSlice, undefined, exists),
    wakeUp(DeviceClass, undefined, exists),
  ];
  /** Without its gate, upstream's scheduler lacks this plugin and its messages. */
  private readonly isEnabled: boolean;
  private readonly informers: Informers;
  private readonly slices: Lister<ResourceSlice>;
  private readonly rules: Lister<DeviceTaintRule> | undefined;
  private readonly claims: ClaimsInQuestion;
  private readonly writer: ClaimWriter;
  private readonly prepared: PreparedDevices;
  private readonly market: DeviceMarket;
  private readonly classOfResource: ClassOfResource;
  /** Made anew after the slices or the taint rules have changed. */
  private pools: DevicePools | undefined;

  constructor({ api, informers, host, events, args }: PluginContext, release: KubernetesRelease) {
    const { bindingTimeout = '10m' } = args as DynamicResourcesArgs;
    const slices = informers.for(ResourceSlice);
    const classes = informers.for(DeviceClass).lister;
    this.isEnabled = release.has('DynamicResourceAllocation');
    this.informers = informers;
    this.slices = slices.lister;
    this.claims = claimsInQuestion(informers);
    this.classOfResource = extendedResourceClasses(informers);
    this.writer = new ClaimWriter(api, host.clock, release);
    this.prepared = new PreparedDevices(informers, events, host, parseDuration(bindingTimeout) ?? 600_000);
    this.market = {
      usage: this.claims.usage,
      selectors: new DeviceSelectors(),
      classOf: (name) => classes.get({ namespace: '', name }),
      newShareId: () => host.ids.uuid(),
      skipsIncompletePools: release.has('incompletePoolFailsOnlyItsNodes'),
    };
    const forgetPools = () => {
      this.pools = undefined;
    };
    slices.onChange(forgetPools);
    if (!release.has('DRADeviceTaintRules')) return;
    const rules = informers.for(DeviceTaintRule);
    this.rules = rules.lister;
    rules.onChange(forgetPools);
    this.wakeOn.push(wakeUp(DeviceTaintRule));
  }

  /** Its claims are being made from their templates. */
  preEnqueue(pod: Pod): string | undefined {
    const missing = pod.spec.resourceClaims?.some((entry) => resourceClaimName(pod, entry) === undefined);
    return missing ? `pod "${pod.metadata.namespace}/${pod.metadata.name}": ResourceClaim not created yet` : undefined;
  }

  consider(info: PodInfo): PodOpinion | undefined {
    const { pod, requests } = info;
    if (!pod.spec.resourceClaims?.length && requests.extended.size === 0) return undefined;
    if (this.claims.leftOver(pod))
      return { rejection: { reason: 'cannot schedule extended resource claim', forGood: true } };
    const claims = this.claims.of(pod);
    if (typeof claims === 'string') return { rejection: { reason: claims, forGood: true } };
    const wanting = claims.filter(({ status }) => status.allocation === undefined);
    for (const claim of wanting) {
      const missing = missingClass(claim, this.market.classOf);
      if (missing === undefined) continue;
      const reason = `request ${missing.path}: device class ${missing.className} does not exist`;
      return { rejection: { reason, forGood: true } };
    }
    const classes = this.classesFor(info);
    return claims.length + classes.length === 0 ? undefined : this.opinion(pod, claims, classes);
  }

  /** Devices that a claim has where its pod cannot run are given back, one claim at a time. */
  async postFilter({ pod }: PodInfo, { nodes, refusedBy = this.name }: FailedAttempt): Promise<PostFilterResult> {
    // Upstream's plugin fails to find its state then, and the error ends up in the pod's condition.
    if (refusedBy !== this.name && this.isEnabled) return { message: 'not found', isFinal: true };
    const leftOver = this.claims.leftOver(pod);
    if (leftOver !== undefined) {
      await this.writer.discard(leftOver, pod);
      return { message: 'deletion of ResourceClaim completed' };
    }
    const claims = resourceClaimsOfPod(pod).length === 0 ? [] : this.claims.of(pod);
    if (typeof claims === 'string' || claims.length === 0)
      return this.isEnabled ? { message: 'no new claims to deallocate' } : {};
    const claim = claims.find(
      (one) => one.status.allocation && isIdle(one, pod) && !nodes.every(({ node }) => isUsableOn(one, node)),
    );
    if (claim === undefined) return { message: 'still not schedulable' };
    await this.writer.deallocate(claim, pod);
    return { message: 'deallocation of ResourceClaim completed' };
  }

  /** Names of DeviceClasses, by the extended resources of the pod that they serve. */
  private classesFor({ requests }: PodInfo): [resource: string, className: string][] {
    return [...requests.extended].flatMap(([resource, amount]) => {
      const className = amount > 0 ? this.classOfResource(resource) : undefined;
      return className === undefined ? [] : [[resource, className]];
    });
  }

  private opinion(pod: Pod, claims: readonly ResourceClaim[], classes: readonly [string, string][]): PodOpinion {
    this.pools ??= new DevicePools(this.slices.list(), this.rules?.list());
    const { pools, market } = this;
    const unallocated = claims.filter(({ status }) => status.allocation === undefined);
    const plans = new Map<string, NodePlan>();
    const planOn = ({ name }: NodeInfo): NodePlan => plans.get(name) ?? { wanting: [], allocations: [] };
    let held: readonly ResourceClaim[] = [];
    const letGo = () => {
      for (const claim of held) this.claims.letGo(claim);
      held = [];
    };
    return {
      filter: ({ name, node, allocatable }) => {
        if (!claims.every((claim) => isUsableOn(claim, node))) return elsewhere;
        // Where a device plugin offers a resource, it serves the pod.
        const served = classes.filter(([resource]) => amountOf(allocatable, resource) === 0);
        const extended = served.length === 0 ? undefined : planExtendedResourceClaim(pod, new Map(served));
        const wanting = extended ? [...unallocated, extended.claim] : unallocated;
        const allocations = wanting.length === 0 ? [] : allocateDevices(wanting, node, pools.on(node), market);
        if (allocations === undefined) return notEnough;
        plans.set(name, { wanting, allocations, extended });
        return accepted;
      },
      score: (node) => preferenceScore(unallocated, planOn(node).allocations),
      normalize: normalizeByMax,
      reserve: (node) => {
        const { wanting, allocations } = planOn(node);
        held = wanting;
        allocations.forEach((allocation, index) => {
          const claim = wanting[index];
          if (claim !== undefined) this.claims.hold(claim, allocation);
        });
      },
      unreserve: letGo,
      preBind: async (node, signal) => {
        const reserved = await this.write(pod, claims, planOn(node), signal);
        letGo();
        try {
          await this.prepared.all(reserved, pod, node.name, signal);
        } catch (error) {
          // Other devices may work.
          if (!signal.aborted) await Promise.all(reserved.map((claim) => this.writer.deallocate(claim, pod)));
          throw error;
        }
      },
    };
  }

  /** Resolves with all claims of the pod, once the cache has them as reserved. */
  private async write(
    pod: Pod,
    claims: readonly ResourceClaim[],
    { wanting, allocations, extended }: NodePlan,
    signal: AbortSignal,
  ): Promise<ResourceClaim[]> {
    const cached = async (writing: Promise<ResourceClaim>) => {
      const written = await writing;
      await this.informers.for(ResourceClaim).caughtUp(written.metadata.resourceVersion, signal);
      return written;
    };
    const reserved: ResourceClaim[] = [];
    for (const claim of claims)
      reserved.push(await cached(this.writer.reserve(claim, pod, allocations[wanting.indexOf(claim)])));
    if (extended === undefined) return reserved;
    const created = await cached(this.writer.create(extended, pod));
    reserved.push(await cached(this.writer.reserve(created, pod, allocations.at(-1))));
    const { requestMappings } = extended;
    await this.writer.announce(pod, {
      resourceClaimName: created.metadata.name,
      requestMappings: [...requestMappings],
    });
    return reserved;
  }
}

/** A device plugin may have come or gone. */
function hasOtherAllocatable({ previous, current }: Change<Node>): boolean {
  return current !== undefined && !deepEqual(previous?.status.allocatable, current.status.allocatable);
}
