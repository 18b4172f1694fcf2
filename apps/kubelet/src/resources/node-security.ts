import { crc32 } from 'node:zlib';
import { type Cri, CriError, callUnary, forwardingCri, seccompProfileTypes } from '@orrery/cri';
import type * as cri from '@orrery/proto/cri';
import { ConfigurationFields } from '../configuration/configuration-fields.ts';

/** A sandbox carries its range itself: so the range outlives the kubelet, and is free when the sandbox is gone. */
const firstIdAnnotation = 'orrery.dev/first-host-id';
const idsPerPod = 65_536;
/** Above the ids that machines give their users in /etc/subuid. */
const firstId = 2 ** 30;
/** Nodes of one machine begin at different ones of so many ranges. */
const beginnings = 8192;

/** The runtime, with what only the node knows added to security contexts: ids of user namespaces, seccomp's folder and default, the image's user. */
export function withNodeSecurity(
  runtime: Cri & { close(): void },
  {
    nodeName,
    folder,
    configuration = {},
  }: {
    readonly nodeName: string;
    readonly folder: string;
    readonly configuration?: Readonly<Record<string, unknown>> | undefined;
  },
): Cri & { close(): void } {
  const security = new NodeSecurity(
    runtime,
    `${folder}/seccomp`,
    new ConfigurationFields(configuration).flag('seccompDefault') ?? false,
    firstId + (crc32(nodeName) % beginnings) * idsPerPod,
  );
  return forwardingCri((method, request) => callUnary(runtime, method, request), {
    runPodSandbox: (request: cri.RunPodSandboxRequest) => security.runPodSandbox(request),
    createContainer: (request: cri.CreateContainerRequest) => security.createContainer(request),
    getContainerEvents: (request, signal) => runtime.getContainerEvents(request, signal),
    close: () => runtime.close(),
  });
}

class NodeSecurity {
  /** Sandboxes with user namespaces are made one at a time, so that each sees the ranges of all others. */
  private allocating: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly runtime: Cri,
    private readonly seccompFolder: string,
    private readonly seccompDefault: boolean,
    private readonly firstIdOfNode: number,
  ) {}

  runPodSandbox(request: cri.RunPodSandboxRequest): Promise<cri.RunPodSandboxResponse> {
    const { config, runtimeHandler } = request;
    if (!config || !userNamespaceOf(config)) return this.runtime.runPodSandbox(request);
    const made = this.allocating.then(async () => {
      const hostId = await this.freeRange(runtimeHandler);
      const annotations = { ...config.annotations, [firstIdAnnotation]: String(hostId) };
      return this.runtime.runPodSandbox({ runtimeHandler, config: { ...withIds(config, hostId), annotations } });
    });
    this.allocating = Promise.allSettled([made]);
    return made;
  }

  async createContainer(request: cri.CreateContainerRequest): Promise<cri.CreateContainerResponse> {
    const { podSandboxId, config: given, sandboxConfig } = request;
    if (!given?.linux?.securityContext) return this.runtime.createContainer(request);
    const { seccomp, runAsGroup, runAsUser } = given.linux.securityContext;
    const user = runAsGroup && !runAsUser ? await this.userOf(given.image) : {};
    const securityContext = { ...given.linux.securityContext, ...user, seccomp: this.seccompOf(seccomp) };
    const config = { ...given, linux: { ...given.linux, securityContext } };
    if (!userNamespaceOf(config)) return this.runtime.createContainer({ ...request, config });
    const { status } = await this.runtime.podSandboxStatus({ podSandboxId, verbose: false });
    const hostId = Number(status?.annotations[firstIdAnnotation]);
    if (!hostId) throw new CriError('unknown', 'the sandbox was made without a user namespace: create the pod anew');
    const mounts = config.mounts.map((mount) => ({
      ...mount,
      uidMappings: rangeFrom(hostId),
      gidMappings: rangeFrom(hostId),
    }));
    return this.runtime.createContainer({
      podSandboxId,
      config: { ...withIds(config, hostId), mounts },
      sandboxConfig: sandboxConfig && withIds(sandboxConfig, hostId),
    });
  }

  /** A runtime that does not know user namespaces would run the pod without one, and say nothing. */
  private async freeRange(handler: string): Promise<number> {
    const { runtimeHandlers } = await this.runtime.status({ verbose: false });
    if (!runtimeHandlers.find(({ name }) => name === handler)?.features?.userNamespaces)
      throw new CriError(
        'unknown',
        `can't set \`spec.hostUsers: false\`, RuntimeClass handler "${handler}" does not support user namespaces`,
      );
    const { items } = await this.runtime.listPodSandbox({ filter: undefined });
    const taken = new Set(items.map(({ annotations }) => Number(annotations[firstIdAnnotation])));
    let hostId = this.firstIdOfNode;
    while (taken.has(hostId)) hostId += idsPerPod;
    return hostId;
  }

  private seccompOf(profile: cri.SecurityProfile | undefined): cri.SecurityProfile {
    const { localhost, runtimeDefault, unconfined } = seccompProfileTypes;
    if (profile?.profileType === localhost)
      return { ...profile, localhostRef: `${this.seccompFolder}/${profile.localhostRef}` };
    return profile ?? { profileType: this.seccompDefault ? runtimeDefault : unconfined, localhostRef: '' };
  }

  /** CRI takes no group without a user. */
  private async userOf(spec: cri.ImageSpec | undefined) {
    const { image } = await this.runtime.imageStatus({ image: spec, verbose: false });
    return image?.username ? { runAsUsername: image.username } : { runAsUser: image?.uid ?? { value: 0n } };
  }
}

function userNamespaceOf({ linux }: cri.PodSandboxConfig | cri.ContainerConfig): cri.UserNamespace | undefined {
  return linux?.securityContext?.namespaceOptions?.usernsOptions;
}

function withIds<T extends cri.PodSandboxConfig | cri.ContainerConfig>(config: T, hostId: number): T {
  const copy = { ...config, linux: structuredClone(config.linux) };
  Object.assign(userNamespaceOf(copy) ?? {}, { uids: rangeFrom(hostId), gids: rangeFrom(hostId) });
  return copy;
}

function rangeFrom(hostId: number): cri.IDMapping[] {
  return [{ containerId: 0, hostId, length: idsPerPod }];
}
