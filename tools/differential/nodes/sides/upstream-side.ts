import { randomUUID } from 'node:crypto';
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterAccess } from '@orrery/client';
import { runProgram } from '../../../bench/cluster/child-process.ts';
import type { UpstreamControlPlane } from '../../../bench/upstream/upstream-control-plane.ts';
import { hostPrograms, startUpstreamHost } from '../../../bench/upstream/upstream-host.ts';
import type { Side } from './run-stages.ts';

export const upstreamPrograms = [...hostPrograms, 'kube-network-policies'];

/** The policy agent's own rules need the kernel's `nft_queue`, so iptables hands it each new connection of a pod. */
const queueRules =
  'for chain in FORWARD INPUT; do iptables -t mangle -A $chain -i veth+ -m conntrack --ctstate NEW -j NFQUEUE --queue-num 100; done';

/** Changes the mounts, network and cgroups of the calling process, which must have namespaces of its own. Its processes end with them. */
export async function startUpstreamSide(folder: string): Promise<Pick<Side, 'restart'> & { access: ClusterAccess }> {
  await runProgram('sh', ['-ec', queueRules]);
  const token = randomUUID();
  writeFileSync(join(folder, 'tokens.csv'), `${token},policies,policies,system:masters\n`);
  const { plane, restart } = await startUpstreamHost(folder, { 'token-auth-file': join(folder, 'tokens.csv') });
  startPolicyAgent(plane, token);
  return { access: plane.access, restart };
}

/** It takes no kubeconfig. */
function startPolicyAgent(plane: UpstreamControlPlane, token: string): void {
  const secrets = '/run/secrets/kubernetes.io/serviceaccount';
  mkdirSync(secrets, { recursive: true });
  writeFileSync(join(secrets, 'token'), token);
  copyFileSync(plane.files.authority, join(secrets, 'ca.crt'));
  const { hostname, port } = new URL(plane.access.server);
  Object.assign(process.env, { KUBERNETES_SERVICE_HOST: hostname, KUBERNETES_SERVICE_PORT: port });
  plane.run('kube-network-policies', { 'hostname-override': 'node-1' });
}
