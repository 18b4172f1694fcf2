import {
  claimClass,
  isConflict,
  keyOf,
  keyText,
  type ObjectKey,
  PersistentVolume,
  PersistentVolumeClaim,
  StorageClass,
  volumeAnnotations,
} from '@orrery/api/objects';
import { type ApiClient, type EventRecorder, type Informers, isTerminating, type Lister } from '@orrery/client';
import { done, type Outcome, type ReconcileContext, Reconciler, watch } from '@orrery/controller';
import { describeGrpcError, GrpcCode, GrpcError } from '@orrery/grpc/plugins';
import type { VolumeContentSource } from '@orrery/proto/csi';
import type { NodeDriver } from '../driver/node-driver.ts';
import { bytesOf } from '../driver/sizes.ts';
import { change } from '../object-writes.ts';
import { readySnapshotHandle } from '../snapshots/snapshot-kinds.ts';
import { driverName, localPathName, snapshotGroup, topologyKey } from '../volume-provisioner-config.ts';
import { provisionedVolume, volumeNameOf } from './provisioned-volume.ts';

const { selectedNode, storageProvisioner } = volumeAnnotations;

/** Makes the volume of a claim: on the node of its source, else on the scheduler's choice, else on the first node with room that takes the claim. */
@Reconciler({ for: PersistentVolumeClaim, watches: [watch(PersistentVolume, () => [])], retryDelayMax: 30_000 })
export class ProvisionReconciler {
  private readonly claims: Lister<PersistentVolumeClaim>;
  private readonly volumes: Lister<PersistentVolume>;
  private readonly classes: Lister<StorageClass>;

  constructor(
    informers: Informers,
    private readonly driver: NodeDriver,
    private readonly events: EventRecorder,
    private readonly provisioners: readonly string[] = [driverName],
  ) {
    this.claims = informers.for(PersistentVolumeClaim).lister;
    this.volumes = informers.for(PersistentVolume).lister;
    this.classes = informers.for(StorageClass).lister;
  }

  async reconcile(key: ObjectKey, { api }: ReconcileContext): Promise<Outcome> {
    const claim = this.claims.get(key);
    if (
      !claim ||
      !this.provisioners.includes(claim.metadata.annotations?.[storageProvisioner] ?? '') ||
      claim.spec.volumeName ||
      isTerminating(claim)
    )
      return done();
    if (this.volumes.get({ namespace: '', name: volumeNameOf(claim) }) || isForPopulator(claim)) return done();
    const name = claimClass(claim) ?? '';
    try {
      const storageClass = this.classes.get({ namespace: '', name });
      if (storageClass === undefined) throw new Error(`storageclass.storage.k8s.io "${name}" not found`);
      if (storageClass.provisioner === localPathName) checkForLocalPath(claim);
      await this.serve(api, claim, storageClass);
      return done();
    } catch (error) {
      const message = `failed to provision volume with StorageClass "${name}": ${describeGrpcError(error)}`;
      if (!isConflict(error)) this.events.event(claim, 'Warning', 'ProvisioningFailed', message);
      throw error;
    }
  }

  private async serve(api: ApiClient, claim: PersistentVolumeClaim, storageClass: StorageClass): Promise<void> {
    const { nodeName } = this.driver;
    const choose = (node: string | null) =>
      change(api, PersistentVolumeClaim, claim, { metadata: { annotations: { [selectedNode]: node } } });
    const chosen = claim.metadata.annotations?.[selectedNode];
    const source = await this.sourceOf(api, claim);
    if (source) {
      if (this.driver.holds(source.snapshot?.snapshotId ?? source.volume?.volumeId))
        await this.provision(api, claim, storageClass, source);
    } else if (chosen === nodeName) {
      await this.provision(api, claim, storageClass, undefined).catch(async (error: unknown) => {
        if (error instanceof GrpcError && error.code === GrpcCode.resourceExhausted) await choose(null);
        throw error;
      });
    } else if (
      chosen === undefined &&
      storageClass.volumeBindingMode === 'Immediate' &&
      allowsNode(storageClass, nodeName)
    ) {
      if ((await this.driver.room()) < requestOf(claim))
        throw new Error(`node ${nodeName} does not have enough free storage`);
      await choose(nodeName);
    }
  }

  private async provision(
    api: ApiClient,
    claim: PersistentVolumeClaim,
    storageClass: StorageClass,
    source: VolumeContentSource | undefined,
  ): Promise<void> {
    if (claim.spec.selector) throw new Error('claim Selector is not supported');
    const name = volumeNameOf(claim);
    this.events.event(
      claim,
      'Normal',
      'Provisioning',
      `External provisioner is provisioning volume for claim "${keyText(keyOf(claim))}"`,
    );
    const { volume } = await this.driver.call((controller) =>
      controller.createVolume({
        name,
        capacityRange: { requiredBytes: requestOf(claim) },
        volumeCapabilities: [claim.spec.volumeMode === 'Block' ? { block: {} } : { mount: {} }],
        parameters: storageClass.provisioner === localPathName ? {} : storageClass.parameters,
        volumeContentSource: source,
      }),
    );
    if (volume === undefined) throw new Error('the driver has answered without a volume');
    await api.create(PersistentVolume, provisionedVolume(claim, storageClass, volume));
    this.events.event(claim, 'Normal', 'ProvisioningSucceeded', `Successfully provisioned volume ${name}`);
  }

  private async sourceOf(
    api: ApiClient,
    { metadata, spec }: PersistentVolumeClaim,
  ): Promise<VolumeContentSource | undefined> {
    const source = spec.dataSourceRef ?? spec.dataSource;
    if (source === undefined) return undefined;
    const key = { namespace: metadata.namespace ?? '', name: source.name };
    if (source.kind === 'VolumeSnapshot') return { snapshot: { snapshotId: await readySnapshotHandle(api, key) } };
    const original = this.claims.get(key);
    const { csi, claimRef } = this.volumes.get({ namespace: '', name: original?.spec.volumeName ?? '' })?.spec ?? {};
    // A claim may name the volume of another.
    if (csi?.driver !== driverName || claimRef?.uid !== original?.metadata.uid)
      throw new Error(`claim ${key.name} is not bound to a volume of ${driverName}`);
    return { volume: { volumeId: csi.volumeHandle } };
  }
}

/** Throws for what kind's provisioner refuses, so that a suite which passes here also passes there. */
function checkForLocalPath({ metadata, spec }: PersistentVolumeClaim): void {
  if (spec.accessModes?.some((mode) => !mode.startsWith('ReadWriteOnce')))
    throw new Error(`${localPathName} supports only the access modes ReadWriteOnce and ReadWriteOncePod`);
  if (spec.volumeMode === 'Block') throw new Error(`${localPathName} does not support block volumes`);
  if (!metadata.annotations?.[selectedNode])
    throw new Error(`${localPathName} needs volumeBindingMode WaitForFirstConsumer`);
}

function requestOf({ spec }: PersistentVolumeClaim): bigint {
  return bytesOf(spec.resources?.requests?.storage);
}

/** A source of another kind has a controller of its own. */
function isForPopulator({ spec }: PersistentVolumeClaim): boolean {
  const { apiGroup, kind } = spec.dataSourceRef ?? {};
  return Boolean(apiGroup) && (apiGroup !== snapshotGroup || kind !== 'VolumeSnapshot');
}

function allowsNode({ allowedTopologies: terms = [] }: StorageClass, node: string): boolean {
  return (
    terms.length === 0 ||
    terms.some((term) =>
      term.matchLabelExpressions?.every(({ key, values }) => key === topologyKey && values.includes(node)),
    )
  );
}
