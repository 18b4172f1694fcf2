import { randomUUID } from 'node:crypto';
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterAccess } from '@orrery/client';
import { runProgram, Server } from '../../../bench/cluster/child-process.ts';
import { UpstreamControlPlane } from '../../../bench/upstream/upstream-control-plane.ts';
import { nodeCommands, nodeMounts, writeNodeFiles } from '../../../bench/upstream/upstream-node.ts';
import type { Side } from './run-stages.ts';

export const upstreamPrograms = ['kubelet', 'kube-proxy', 'containerd', 'ctr', 'coredns', 'kube-network-policies'];

const nodeIp = '192.0.2.1';

/** The policy agent's own rules need the kernel's `nft_queue`, so iptables hands it each new connection of a pod. */
const network = `ip link add eth0 type veth peer name nowhere
ip address add ${nodeIp}/24 dev eth0; ip link set eth0 up; ip link set nowhere up; ip route add default via 192.0.2.2
echo 1 >/proc/sys/net/ipv4/ip_forward; iptables -P FORWARD ACCEPT
for chain in FORWARD INPUT; do iptables -t mangle -A $chain -i veth+ -m conntrack --ctstate NEW -j NFQUEUE --queue-num 100; done`;

/** Changes the mounts, network and cgroups of the calling process, which must have namespaces of its own. Its processes end with them. */
export async function startUpstreamSide(folder: string): Promise<Pick<Side, 'restart'> & { access: ClusterAccess }> {
  await runProgram('sh', ['-ec', `${nodeMounts}\n${network}`]);
  const token = randomUUID();
  writeFileSync(join(folder, 'tokens.csv'), `${token},policies,policies,system:masters\n`);
  const plane = await UpstreamControlPlane.start(folder, { 'token-auth-file': join(folder, 'tokens.csv') });
  await plane.startControllers({ 'leader-elect': 'false', 'flex-volume-plugin-dir': join(folder, 'plugins') });
  await writeNodeFiles(folder, { cgroupsPerQOS: true, clusterDNS: [nodeIp], clusterDomain: 'cluster.local' });
  const start = (command: string) => new Server('sh', ['-c', `cd "$0"; exec ${command} 2>>node.log`, folder]).silence();
  const runtime = start(nodeCommands['container-runtime']);
  await runProgram('sh', ['-ec', nodeCommands.importImages], { cwd: folder });
  const running = { 'container-runtime': runtime, kubelet: start(nodeCommands.kubelet) };
  startNetworkServices(plane, folder, token);
  return {
    access: plane.access,
    async restart(service) {
      running[service].child.kill('SIGKILL');
      await running[service][Symbol.asyncDispose]();
      running[service] = start(nodeCommands[service]);
    },
  };
}

function startNetworkServices(plane: UpstreamControlPlane, folder: string, token: string): void {
  const { kubeconfig, authority } = plane.files;
  const node = { 'hostname-override': 'node-1' };
  // The size of the conntrack table is the host's.
  plane.run('kube-proxy', { ...node, kubeconfig, 'conntrack-max-per-core': '0' });
  const conf = join(folder, 'Corefile');
  const otherNames = `. {\nbind ${nodeIp}\ntemplate ANY ANY {\nrcode NXDOMAIN\n}\n}\n`;
  writeFileSync(conf, `cluster.local {\nbind ${nodeIp}\nkubernetes {\nkubeconfig ${kubeconfig}\n}\n}\n${otherNames}`);
  plane.run('coredns', { conf });
  // The policy agent takes no kubeconfig.
  const secrets = '/run/secrets/kubernetes.io/serviceaccount';
  mkdirSync(secrets, { recursive: true });
  writeFileSync(join(secrets, 'token'), token);
  copyFileSync(authority, join(secrets, 'ca.crt'));
  const { hostname, port } = new URL(plane.access.server);
  Object.assign(process.env, { KUBERNETES_SERVICE_HOST: hostname, KUBERNETES_SERVICE_PORT: port });
  plane.run('kube-network-policies', node);
}
