import { GrpcCode, GrpcError, type ServiceImplementation } from '@orrery/grpc/plugins';
import type { CapacityRange, ControllerDefinition, CreateVolumeRequest } from '@orrery/proto/csi';
import { topologyKey } from '../volume-provisioner-config.ts';
import { quantityOf } from './sizes.ts';
import type { Stored } from './volume-disk.ts';
import type { VolumeStore } from './volume-store.ts';

const capabilities = [
  'CREATE_DELETE_VOLUME',
  'GET_CAPACITY',
  'CREATE_DELETE_SNAPSHOT',
  'LIST_SNAPSHOTS',
  'CLONE_VOLUME',
  'EXPAND_VOLUME',
  'SINGLE_NODE_MULTI_WRITER',
] as const;
const mebibyte = 1024 ** 2;

/** CSI's Controller service, for the volumes of one node. */
export function controllerService(store: VolumeStore): ServiceImplementation<ControllerDefinition> {
  const asSnapshot = (stored: Stored) => ({
    snapshotId: store.handleOf(stored),
    sourceVolumeId: stored.snapshotOf,
    sizeBytes: BigInt(stored.bytes),
    creationTime: { seconds: BigInt(Math.floor(stored.createdAt / 1000)) },
    readyToUse: true,
  });
  return {
    controllerGetCapabilities: async () => ({ capabilities: capabilities.map((type) => ({ rpc: { type } })) }),
    getCapacity: async () => ({ availableCapacity: BigInt(store.room) }),
    deleteVolume: ({ volumeId }) => store.remove(volumeId).then(() => ({})),
    deleteSnapshot: ({ snapshotId }) => store.remove(snapshotId).then(() => ({})),

    async createVolume(request) {
      const { name, capacityRange, volumeContentSource: contentSource } = request;
      const sourceHandle = contentSource?.snapshot?.snapshotId ?? contentSource?.volume?.volumeId;
      const stored = await store.create(name, sourceHandle, (source) => shapeOf(request, source));
      if (stored.bytes < (capacityRange?.requiredBytes ?? 0))
        throw new GrpcError(GrpcCode.alreadyExists, `${name} exists, and is smaller`);
      const accessibleTopology = [{ segments: { [topologyKey]: store.nodeName } }];
      return {
        volume: {
          volumeId: store.handleOf(stored),
          capacityBytes: BigInt(stored.bytes),
          contentSource,
          accessibleTopology,
        },
      };
    },

    validateVolumeCapabilities: ({ volumeId, volumeCapabilities }) =>
      store.with(volumeId, async ({ form }) =>
        volumeCapabilities.every(({ block }) => (block !== undefined) === (form === 'block'))
          ? { confirmed: { volumeCapabilities } }
          : { message: 'the volume has another mode' },
      ),

    async controllerExpandVolume({ volumeId, capacityRange }) {
      const { bytes, form } = await store.resize(volumeId, (stored) => sizeOf(capacityRange, stored.form));
      return { capacityBytes: BigInt(bytes), nodeExpansionRequired: form !== 'folder' };
    },

    async createSnapshot({ name, sourceVolumeId: snapshotOf }) {
      const stored = await store.create(name, snapshotOf, (source) => ({
        form: 'folder',
        bytes: 0,
        ...source,
        snapshotOf,
      }));
      if (stored.snapshotOf !== snapshotOf)
        throw new GrpcError(GrpcCode.alreadyExists, `${name} exists, with another source`);
      return { snapshot: asSnapshot(stored) };
    },

    async listSnapshots({ snapshotId, sourceVolumeId }) {
      const snapshots = store
        .list()
        .filter(({ snapshotOf }) => snapshotOf && snapshotOf === (sourceVolumeId || snapshotOf))
        .map(asSnapshot);
      return {
        entries: snapshots
          .filter((one) => snapshotId === '' || one.snapshotId === snapshotId)
          .map((snapshot) => ({ snapshot })),
      };
    },
  };
}

/** A copy has the form of its source. */
function shapeOf(
  { parameters, volumeCapabilities, capacityRange }: CreateVolumeRequest,
  source: Stored | undefined,
): Pick<Stored, 'form' | 'bytes'> {
  const refuse = (cause: string) => new GrpcError(GrpcCode.invalidArgument, cause);
  const { enforceSize = 'false', ...others } = parameters;
  const unknown = Object.keys(others).find((key) => !key.startsWith('csi.storage.k8s.io/'));
  if (unknown !== undefined) throw refuse(`unknown parameter "${unknown}": there is only enforceSize`);
  if (enforceSize !== 'true' && enforceSize !== 'false')
    throw refuse(`enforceSize is "true" or "false", not "${enforceSize}"`);
  if (volumeCapabilities.length === 0) throw refuse('volume capabilities are missing');
  const isBlock = volumeCapabilities.some(({ block }) => block !== undefined);
  if (source && isBlock !== (source.form === 'block')) throw refuse('the source has another volume mode');
  const form = source?.form ?? (isBlock ? 'block' : enforceSize === 'true' ? 'image' : 'folder');
  const bytes = sizeOf(capacityRange, form);
  if (source && bytes < source.bytes)
    throw new GrpcError(
      GrpcCode.outOfRange,
      `the source has ${quantityOf(source.bytes)}, which is more than ${quantityOf(bytes)}`,
    );
  return { form, bytes };
}

function sizeOf(range: CapacityRange | undefined, form: Stored['form']): number {
  const wanted = Number(range?.requiredBytes || range?.limitBytes || 1024 * mebibyte);
  const bytes = form === 'folder' ? wanted : Math.ceil(wanted / mebibyte) * mebibyte;
  if (bytes <= 0 || bytes > (range?.limitBytes || bytes))
    throw new GrpcError(GrpcCode.outOfRange, `${bytes} bytes are outside the range`);
  return bytes;
}
