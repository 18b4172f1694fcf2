import { kubernetesVersions } from '@orrery/api/basics';
import type { GivenFlags } from '../../options/remembered-flags.ts';
import { KindError } from './kind-call.ts';
import type { KindConfig } from './kind-config.ts';
import { type ScriptFlags, usesDocker } from './kind-flags.ts';
import { type KindNode, kindNodes, kubeadmKind } from './kind-nodes.ts';
import { labelPatch } from './kubeadm-patches.ts';
import { isLocalRegistryPatch, planNodeExtras } from './node-extras.ts';

export interface KindPlan {
  readonly name: string;
  readonly nodes: readonly KindNode[];
  /** For `orrery up`. */
  readonly flags: ScriptFlags;
  /** One for each thing that was asked for and is not done. */
  readonly warnings: readonly string[];
}

const noKubeadm = 'Orrery does not use kubeadm; "orrery help kind" lists the settings of its components';
const noContainerd = 'Orrery does not use containerd';

/** Why these fields of the cluster, a node or `networking` are ignored. */
const ignoredFields = new Map([
  ['kubeadmConfigPatchesJSON6902', noKubeadm],
  ['containerdConfigPatches', noContainerd],
  ['containerdConfigPatchesJSON6902', noContainerd],
  ['extraMounts', 'nodes are not containers'],
  ['extraPortMappings', 'nodes are not containers; use kubectl port-forward'],
  ['dnsSearch', 'nodes have no resolv.conf of their own'],
  ['apiServerAddress', 'the kubeconfig names 127.0.0.1'],
  ['podSubnet', 'the pod CIDR is 10.244.0.0/16'],
  ['serviceSubnet', 'the Service CIDR is 10.96.0.0/12'],
  ['disableDefaultCNI', "Orrery's pod network stays"],
  ['ipFamily', 'Orrery supports ipv4 and dual'],
  ['kubeProxyMode', 'Services keep working'],
]);

const proxyModes = ['iptables', 'nftables', 'ipvs'];

/** The exceptions to `ignoredFields`. */
const honouredValues: Readonly<Record<string, readonly unknown[]>> = {
  apiServerAddress: ['127.0.0.1'],
  podSubnet: ['10.244.0.0/16'],
  serviceSubnet: ['10.96.0.0/12'],
  disableDefaultCNI: [false],
  ipFamily: ['ipv4', 'dual'],
  kubeProxyMode: proxyModes,
};

/** `overrides` are flags of `kind create cluster`, and `scriptFlags` those of `orrery kind`. Throws `KindError`. */
export function planKindCluster(
  config: KindConfig,
  overrides: { readonly name?: string; readonly image?: string },
  scriptFlags: ScriptFlags,
  isRoot = false,
): KindPlan {
  const name = overrides.name || config.name || 'kind';
  if (!/^[a-z0-9.-]+$/.test(name))
    throw new KindError(`'${name}' is not a valid cluster name, cluster names must match \`^[a-z0-9.-]+$\``);
  const nodes = kindNodes(name, config);
  const images = overrides.image ? [overrides.image] : [...new Set(config.nodes?.flatMap(({ image }) => image ?? []))];
  const version = scriptFlags['kubernetes-version'] ?? commonVersion(images);
  const settings = (map: object) => Object.entries(map).map(([key, value]) => `${key}=${value}`);
  const isInDocker = usesDocker(scriptFlags);
  const mounting = isInDocker && nodes.find(({ extraMounts = [] }) => extraMounts.length > 0);
  if (mounting)
    throw new KindError(
      `--driver docker cannot have the extraMounts of ${mounting.name}: the container has none of this host's files; use a ConfigMap, an image or kubectl cp`,
    );
  // Suites that run as root may use the mapped ports themselves, or need ReadWriteMany.
  const extras = scriptFlags.containers === 'runc' && (isInDocker || !isRoot) ? planNodeExtras(nodes) : undefined;
  const hasOnlyRegistry = config.containerdConfigPatches?.every(isLocalRegistryPatch);
  const honoured = extras
    ? ['extraMounts', 'extraPortMappings', ...(hasOnlyRegistry ? ['containerdConfigPatches'] : [])]
    : [];
  const flags = {
    ...(extras && { ...extras.flags, 'like-kind': name }),
    ...scriptFlags,
    ...networkFlags(config),
    nodes: String(nodes.length),
    'node-names': nodes.map((node) => node.name).join(),
    ...(version !== undefined && { 'kubernetes-version': version }),
    ...(config.featureGates && { 'feature-gates': settings(config.featureGates) }),
    ...(config.runtimeConfig && { 'runtime-config': settings(config.runtimeConfig).join() }),
  };
  const warnings = [
    ...images.flatMap((image) => imageWarning(image, version) ?? []),
    ...patchWarnings(config.kubeadmConfigPatches, ''),
    ...ignoredIn(config, '', honoured),
    ...(extras?.warnings ?? []),
    ...ignoredIn(config.networking ?? {}, 'networking.'),
    ...(config.nodes ?? []).flatMap((node, index) => [
      ...ignoredIn(node, `nodes[${index}].`, honoured),
      ...patchWarnings(node.kubeadmConfigPatches, `nodes[${index}].`, kubeadmKind(config, index)),
    ]),
    ...(nodes[1]?.role === 'control-plane'
      ? ['the control-plane nodes share one API server and one storage member']
      : []),
  ];
  return { name, nodes, flags, warnings };
}

function networkFlags({ networking = {} }: KindConfig): GivenFlags {
  const { ipFamily = 'ipv4', apiServerPort = 0, kubeProxyMode = 'none' } = networking;
  if (apiServerPort < -1 || apiServerPort > 65_535)
    throw new KindError(`invalid apiServerPort: invalid port number: ${apiServerPort}`);
  if (!['ipv4', 'ipv6', 'dual'].includes(ipFamily)) throw new KindError(`invalid ipFamily: ${ipFamily}`);
  if (![...proxyModes, 'none'].includes(kubeProxyMode)) throw new KindError(`invalid kubeProxyMode: ${kubeProxyMode}`);
  return {
    ...(apiServerPort > 0 && { port: String(apiServerPort) }),
    ...(ipFamily === 'dual' && { 'dual-stack': true }),
    ...(kubeProxyMode !== 'none' && { 'proxy-mode': kubeProxyMode }),
  };
}

/** Another version than the one asked for would let a version matrix pass untested, so only the user may choose one. */
function commonVersion(images: readonly string[]): string | undefined {
  const remedy = '"orrery kind DIR --kubernetes-version VERSION" overrides node images';
  const unknown = images.find((image) => !kubernetesVersions.some((known) => known === versionOf(image)));
  if (unknown !== undefined) {
    const known = kubernetesVersions.join(', ');
    throw new KindError(`the tag of ${unknown} is none of Orrery's Kubernetes versions (${known}); ${remedy}`);
  }
  const [version, other] = new Set(images.map(versionOf));
  if (other !== undefined) throw new KindError(`nodes cannot differ in version (${version}, ${other}); ${remedy}`);
  return version;
}

function versionOf(image: string): string | undefined {
  return /:v?(\d+\.\d+)[^/]*$/.exec(image)?.[1];
}

function imageWarning(image: string, version: string | undefined): string | undefined {
  if (versionOf(image) !== version) return `node image ${image} is ignored: "orrery kind" chose Kubernetes ${version}`;
  return image.includes('kindest/node:') ? undefined : `only the version of node image ${image} is used`;
}

/** `kind`: the only one that applies to the node. */
function patchWarnings(patches: readonly unknown[] | undefined, prefix: string, kind?: string): string[] {
  const used = patches?.map(labelPatch).filter((patch) => patch && patch.kind === (kind ?? patch.kind)) ?? [];
  if (used.length === (patches?.length ?? 0) && !used.some((patch) => patch?.hasMore)) return [];
  return [`${prefix}kubeadmConfigPatches is ignored${used.length > 0 ? ', except for node-labels' : ''}: ${noKubeadm}`];
}

function ignoredIn(fields: object, prefix: string, honoured: readonly string[] = []): string[] {
  return Object.entries(fields)
    .filter(
      ([name, value]) => ignoredFields.has(name) && !honoured.includes(name) && !honouredValues[name]?.includes(value),
    )
    .map(([name]) => `${prefix}${name} is ignored: ${ignoredFields.get(name)}`);
}
