import { randomUUID } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runProgram, Server } from '../cluster/child-process.ts';
import { type Flags, UpstreamControlPlane } from './upstream-control-plane.ts';
import { nodeCommands, nodeMounts, writeNodeFiles } from './upstream-node.ts';

export const hostPrograms = ['kubelet', 'kube-proxy', 'containerd', 'ctr', 'coredns'];

const nodeIp = '192.0.2.1';

const network = `ip link add eth0 type veth peer name nowhere
ip address add ${nodeIp}/24 dev eth0; ip link set eth0 up; ip link set nowhere up; ip route add default via 192.0.2.2
echo 1 >/proc/sys/net/ipv4/ip_forward; iptables -P FORWARD ACCEPT`;

export interface UpstreamHost {
  readonly plane: UpstreamControlPlane;
  /** Kills it, and starts it again. */
  restart(service: 'container-runtime' | 'kubelet'): Promise<void>;
}

/**
 * Upstream's control plane, kubelet on containerd, kube-proxy and CoreDNS, with the archives in `folder/images` imported.
 * Changes the mounts, network and cgroups of the calling process, which must have namespaces of its own. Its processes end with them.
 */
export async function startUpstreamHost(
  folder: string,
  apiServerFlags: Flags = {},
  kubeletSettings: object = {},
): Promise<UpstreamHost> {
  await runProgram('sh', ['-ec', `${nodeMounts}\n${network}`]);
  const plane = await UpstreamControlPlane.start(folder, apiServerFlags);
  await plane.startControllers({ 'leader-elect': 'false', 'flex-volume-plugin-dir': join(folder, 'plugins') });
  await writeNodeFiles(folder, {
    cgroupsPerQOS: true,
    clusterDNS: [nodeIp],
    clusterDomain: 'cluster.local',
    ...kubeletSettings,
  });
  const start = (command: string) => new Server('sh', ['-c', `cd "$0"; exec ${command} 2>>node.log`, folder]).silence();
  const runtime = start(nodeCommands['container-runtime']);
  await runProgram('sh', ['-ec', nodeCommands.importImages], { cwd: folder });
  const running = { 'container-runtime': runtime, kubelet: start(nodeCommands.kubelet) };
  startNetworkServices(plane, folder);
  return {
    plane,
    async restart(service) {
      running[service].child.kill('SIGKILL');
      await running[service][Symbol.asyncDispose]();
      running[service] = start(nodeCommands[service]);
    },
  };
}

/** Call it before `startUpstreamHost`. containerd cannot import the form in which `storeArchive` keeps an image. */
export function storeUpstreamImage(archive: Uint8Array, folder: string): void {
  mkdirSync(join(folder, 'images'), { recursive: true });
  writeFileSync(join(folder, `images/${randomUUID()}.tar`), archive);
}

function startNetworkServices(plane: UpstreamControlPlane, folder: string): void {
  const { kubeconfig } = plane.files;
  // The size of the conntrack table is the host's.
  plane.run('kube-proxy', { 'hostname-override': 'node-1', kubeconfig, 'conntrack-max-per-core': '0' });
  const conf = join(folder, 'Corefile');
  const otherNames = `. {\nbind ${nodeIp}\ntemplate ANY ANY {\nrcode NXDOMAIN\n}\n}\n`;
  writeFileSync(conf, `cluster.local {\nbind ${nodeIp}\nkubernetes {\nkubeconfig ${kubeconfig}\n}\n}\n${otherNames}`);
  plane.run('coredns', { conf });
}
