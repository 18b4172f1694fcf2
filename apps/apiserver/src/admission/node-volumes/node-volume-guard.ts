import {
  type ApiObject,
  CSIStorageCapacity,
  PersistentVolume,
  PersistentVolumeClaim,
  type ResourceLookup,
  type ResourceType,
  storedRowOf,
} from '@orrery/api';
import type { Authorizer } from '../../authorization/authorizer.ts';
import { type CachedObjects, nodesProvisionVolumes } from '../../authorization/node/joined-hosts.ts';
import { nodeOf } from '../../authorization/node/node-authorization.ts';
import type { ObjectStore } from '../../registry/object-store.ts';
import { resourceAttributes } from '../../request-info/resource-attributes.ts';
import type { AdmissionPlugin } from '../admission.ts';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import { admissionForbidden } from '../admission-forbidden.ts';
import { isAbout } from '../admission-subject.ts';
import type { Reinvocation } from '../reinvocation.ts';
import { NodeStorage, VolumeSnapshot, VolumeSnapshotContent } from './node-storage.ts';
import { contentProblem, snapshotProblem } from './snapshot-rules.ts';
import { capacityProblem, claimProblem, volumeProblem } from './volume-rules.ts';

/** Returns what the node is limited to, if the request goes beyond that. */
type Rule = (attributes: AdmissionAttributes, storage: NodeStorage) => Promise<string | undefined>;

const rules: readonly (readonly [ResourceType<ApiObject>, Rule])[] = [
  [PersistentVolume, volumeProblem],
  [PersistentVolumeClaim, claimProblem],
  [CSIStorageCapacity, capacityProblem],
  [VolumeSnapshot, snapshotProblem],
  [VolumeSnapshotContent, contentProblem],
];

/** Confines the writes that the Node authorizer allows a node's volume-provisioner to that node's volumes. It cannot be disabled. See docs/adr/0102. */
export class NodeVolumeGuard implements AdmissionPlugin {
  readonly name = 'NodeVolumeGuard';
  readonly about = rules.map(([type]) => type);

  constructor(
    private readonly cache: CachedObjects,
    private readonly catalog: ResourceLookup,
    private readonly objects: ObjectStore,
    private readonly authorizer: Authorizer,
  ) {}

  /** Before the mutating plugins, whose changes are not the node's. */
  admit(attributes: AdmissionAttributes, { isReinvoke }: Reinvocation): Promise<void> | undefined {
    const node = nodeOf(attributes.user);
    if (node === undefined || isReinvoke || !nodesProvisionVolumes(this.cache)) return undefined;
    return this.check(attributes, node);
  }

  private async check(attributes: AdmissionAttributes, node: string): Promise<void> {
    const [, rule] = rules.find(([type]) => isAbout(attributes, type)) ?? [];
    const problem = await rule?.(attributes, new NodeStorage(node, (...address) => this.read(...address)));
    if (problem === undefined || (await this.isGrantedOtherwise(attributes))) return;
    throw admissionForbidden(attributes, `node ${JSON.stringify(node)} can only ${problem}`);
  }

  /** As in upstream, RBAC or another mode may grant a node more. That does not hold for claims, which NodeRestriction leaves to this check. */
  private async isGrantedOtherwise(attributes: AdmissionAttributes): Promise<boolean> {
    if (isAbout(attributes, PersistentVolumeClaim)) return false;
    const { user, requested, subresource, namespace, name, verb = '' } = attributes;
    const { group, version, resource } = requested;
    const request = { verb, group, version, resource, subresource, namespace, name, exceedsOwnVolumes: true };
    return (await this.authorizer.decide(user, resourceAttributes(request))).verdict === 'allow';
  }

  /** From storage: the node may have seen a change through another API server. */
  private async read<T extends ApiObject>(type: ResourceType<T>, namespace = '', name = ''): Promise<T | undefined> {
    const info = this.catalog.find(type.group, type.version, type.resource);
    if (info === undefined || name === '') return undefined;
    const found = await this.objects.read({ stored: storedRowOf(this.catalog, info), namespace, name });
    return found?.object as T | undefined;
  }
}
