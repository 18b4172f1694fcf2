import { type PluginSockets, serviceMethods } from '@orrery/grpc/plugins';
import { NodeDefinition, type NodePublishVolumeRequest } from '@orrery/proto/csi';
import { RegistrationDefinition } from '@orrery/proto/plugin-registration';

const folder = '/orrery/nodes/node-1/pods';
const abilities = ['STAGE_UNSTAGE_VOLUME', 'GET_VOLUME_STATS', 'VOLUME_CONDITION'] as const;

/** Somebody's CSI driver on `node-1`, which remembers what it has mounted. */
export class ForeignDriver {
  readonly staged = new Set<string>();
  /** By target path. */
  readonly published = new Map<string, NodePublishVolumeRequest>();
  /** Runs when a volume has been published, before the answer. */
  beforeAnswer = async () => {};
  /** Runs before a volume is staged. */
  beforeStaging = async () => {};
  unstagings = 0;
  /** What is wrong with its volumes. */
  fault = '';
  private servers: { stop(): Promise<void> }[] = [];

  constructor(readonly name: string) {}

  async start(sockets: PluginSockets): Promise<void> {
    const { name } = this;
    const done = async (_effect: unknown) => ({});
    const node = serviceMethods(NodeDefinition, {
      nodeGetInfo: async () => ({
        nodeId: 'i-1',
        maxVolumesPerNode: 7n,
        accessibleTopology: { segments: { 'example.com/rack': 'a' } },
      }),
      nodeGetCapabilities: async () => ({ capabilities: abilities.map((type) => ({ rpc: { type } })) }),
      nodeGetVolumeStats: async () => ({
        usage: [],
        volumeCondition: { abnormal: this.fault !== '', message: this.fault },
      }),
      nodeStageVolume: ({ volumeId }) => this.beforeStaging().then(() => done(this.staged.add(volumeId))),
      nodeUnstageVolume: ({ volumeId }) => {
        this.unstagings += 1;
        return done(this.staged.delete(volumeId));
      },
      nodePublishVolume: (request) => done(this.published.set(request.targetPath, request)).finally(this.beforeAnswer),
      nodeUnpublishVolume: ({ targetPath }) => done(this.published.delete(targetPath)),
    });
    const registration = serviceMethods(RegistrationDefinition, {
      getInfo: async () => ({
        type: 'CSIPlugin',
        name,
        endpoint: `/var/lib/kubelet/plugins/${name}`,
        supportedVersions: ['1.0.0'],
      }),
      notifyRegistrationStatus: done,
    });
    this.servers = [
      await sockets.serve(`${folder}/plugins/${name}`, node),
      await sockets.serve(`${folder}/plugins_registry/${name}`, registration),
    ];
  }

  async stop(): Promise<void> {
    for (const server of this.servers) await server.stop();
  }
}
