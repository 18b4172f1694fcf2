import {
  type Container,
  isReservedForPod,
  type Pod,
  ResourceClaim,
  type ResourceStatus,
  resourceClaimName,
  resourceClaimsOfPod,
} from '@orrery/api/objects';
import { describeGrpcError } from '@orrery/grpc/plugins';
import type { Claim, Device } from '@orrery/proto/dra';
import { Turns } from '@orrery/runtime';
import { PodRecords } from '../hardware/pod-records.ts';
import type { NodeContext } from '../pod-workers/node-context.ts';
import type { ResourceDrivers } from './resource-drivers.ts';

/** One driver's part of one claim. It is recorded before the driver is asked, so that it is undone whatever happens. */
interface Preparation {
  readonly driver: string;
  readonly claim: Claim;
  /** Undefined until the driver has answered. */
  devices?: readonly Device[] | undefined;
}

/** Without a request, all devices of the claim are meant. */
interface ClaimRequest {
  readonly claimName: string | undefined;
  readonly request: string | undefined;
}

/** Has the devices of pods' ResourceClaims prepared before the first pod of a claim starts, and unprepared after the last has ended. */
export class ClaimedDevices {
  private readonly records: PodRecords<readonly Preparation[]>;
  /** By the uid of a claim: pods that share one take turns. */
  private readonly turns = new Turns();

  /** `isSimulated`: devices whose driver does not run need no preparation. */
  constructor(
    private readonly context: Pick<NodeContext, 'api' | 'events' | 'volumeDriver' | 'folders'>,
    private readonly drivers: ResourceDrivers,
    private readonly isSimulated: boolean,
  ) {
    this.records = new PodRecords(context.volumeDriver, context.folders, 'claims');
  }

  start(): Promise<void> {
    return this.records.load();
  }

  /** Uids of the pods for which something may have been prepared. */
  holders(): string[] {
    return [...this.records.keys()];
  }

  /** False: an event tells what has failed. */
  async prepare(pod: Pod): Promise<boolean> {
    const { uid } = pod.metadata;
    if (!pod.spec.resourceClaims && !pod.status.extendedResourceClaimStatus) return true;
    if (this.records.get(uid)?.every(({ devices }) => devices) ?? (this.isSimulated && this.drivers.isEmpty))
      return true;
    try {
      const preparations = this.records.get(uid) ?? (await this.preparationsFor(pod));
      await this.records.save(uid, preparations);
      for (const one of preparations) await this.turns.take(one.claim.uid, () => this.prepareOne(one));
      await this.records.save(uid, preparations);
      return true;
    } catch (error) {
      this.context.events.event(
        pod,
        'Warning',
        'FailedPrepareDynamicResources',
        `Failed to prepare dynamic resources: ${describeGrpcError(error)}`,
      );
      return false;
    }
  }

  /** Throws while a driver is away or fails: the pod must not count as ended before its devices are free. */
  async unprepare(uid: string): Promise<void> {
    for (const one of this.records.get(uid) ?? []) {
      await this.turns.take(one.claim.uid, async () => {
        if (this.sharing(one).length === 1) {
          one.devices = undefined;
          answerFor(
            one,
            'NodeUnprepareResources',
            await this.driver(one.driver).nodeUnprepareResources({ claims: [one.claim] }),
          );
        }
        await this.records.save(uid, this.records.get(uid)?.filter((other) => other !== one) ?? []);
      });
    }
    this.records.delete(uid);
  }

  /** The CDI names of the devices that a container asks for. */
  cdiDevices(pod: Pod, container: Container): string[] {
    const devices = requestsOf(pod, container).flatMap((request) => this.devicesFor(pod, request));
    return [...new Set(devices.flatMap(({ cdiDeviceIds }) => cdiDeviceIds))];
  }

  /** A container's `allocatedResourcesStatus`, as far as its `resources.claims` go. */
  deviceHealth(pod: Pod, containerName: string): ResourceStatus[] {
    const container = pod.spec.containers.find(({ name }) => name === containerName);
    return (container?.resources?.claims ?? []).flatMap(({ name, request }) => {
      const byId = new Map(
        this.devicesFor(pod, { claimName: claimNameOf(pod, name), request }).map((device) => {
          const { driver, poolName, deviceName, cdiDeviceIds } = device;
          const resourceID = cdiDeviceIds[0] ?? `${driver}/${poolName}/${deviceName}`;
          return [resourceID, { resourceID, ...this.drivers.healthOf(driver, poolName, deviceName) }];
        }),
      );
      if (byId.size === 0) return [];
      return { name: request ? `claim:${name}/${request}` : `claim:${name}`, resources: [...byId.values()] };
    });
  }

  private devicesFor(pod: Pod, { claimName, request }: ClaimRequest): (Device & { driver: string })[] {
    return (this.records.get(pod.metadata.uid) ?? [])
      .filter(({ claim }) => claim.name === claimName)
      .flatMap(({ driver, devices = [] }) => devices.map((device) => ({ ...device, driver })))
      .filter(
        ({ requestNames }) =>
          !request || requestNames.length === 0 || requestNames.some((name) => name.split('/')[0] === request),
      );
  }

  private async preparationsFor(pod: Pod): Promise<Preparation[]> {
    const unmade = pod.spec.resourceClaims?.find((entry) => resourceClaimName(pod, entry) === undefined);
    if (unmade) throw new Error(`pod "${pod.metadata.namespace}/${pod.metadata.name}": ResourceClaim not created yet`);
    const preparations: Preparation[] = [];
    for (const key of resourceClaimsOfPod(pod)) {
      const claim = await this.context.api.get(ResourceClaim, key);
      if (!claim) throw new Error(`fetch ResourceClaim ${key.name}: not found`);
      const { uid } = claim.metadata;
      if (!isReservedForPod(claim, pod))
        throw new Error(
          `pod ${pod.metadata.name} (${pod.metadata.uid}) is not allowed to use ResourceClaim ${key.name} (${uid})`,
        );
      this.rejectNamesake({ ...key, uid });
      for (const driver of new Set(claim.status.allocation?.devices?.results?.map((result) => result.driver))) {
        if (this.isSimulated ? this.drivers.find(driver) : this.driver(driver))
          preparations.push({ driver, claim: { ...key, uid } });
      }
    }
    return preparations;
  }

  /** After a pod's forced deletion the API counts its claim's devices as free, though the driver may not have unprepared them yet. */
  private rejectNamesake({ namespace, name, uid }: Claim): void {
    const old = [...this.records.values()]
      .flat()
      .find(({ claim }) => claim.namespace === namespace && claim.name === name && claim.uid !== uid);
    if (old)
      throw new Error(`old ResourceClaim with same name ${name} and different UID ${old.claim.uid} still exists`);
  }

  private async prepareOne(one: Preparation): Promise<void> {
    one.devices ??= this.sharing(one).find(({ devices }) => devices)?.devices;
    one.devices ??= answerFor(
      one,
      'NodePrepareResources',
      await this.driver(one.driver).nodePrepareResources({ claims: [one.claim] }),
    ).devices;
  }

  private sharing({ driver, claim }: Preparation): Preparation[] {
    return [...this.records.values()]
      .flat()
      .filter((other) => other.driver === driver && other.claim.uid === claim.uid);
  }

  private driver(name: string) {
    const client = this.drivers.find(name);
    if (!client) throw new Error(`DRA driver ${name} is not registered`);
    return client;
  }
}

function answerFor<T extends { error: string }>(
  { claim }: Preparation,
  call: string,
  { claims }: { claims: Record<string, T> },
): T {
  const answer = claims[claim.uid];
  if (!answer || answer.error)
    throw new Error(`${call} failed for ResourceClaim ${claim.name}: ${answer?.error ?? 'the driver has left it out'}`);
  return answer;
}

function requestsOf(pod: Pod, container: Container): ClaimRequest[] {
  const { resourceClaimName: extended, requestMappings = [] } = pod.status.extendedResourceClaimStatus ?? {};
  const named = (container.resources?.claims ?? []).map(({ name, request }) => ({
    claimName: claimNameOf(pod, name),
    request,
  }));
  const mapped = requestMappings.filter(({ containerName }) => containerName === container.name);
  return [...named, ...mapped.map(({ requestName }) => ({ claimName: extended, request: requestName }))];
}

function claimNameOf(pod: Pod, entryName: string): string | undefined {
  const entry = pod.spec.resourceClaims?.find(({ name }) => name === entryName);
  return entry && resourceClaimName(pod, entry);
}
