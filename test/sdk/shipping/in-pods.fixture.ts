/** The life of the scaffold in pods, from its images in `DATA/images`. It runs in namespaces of its own: `in-pods.fixture.ts upstream|orrery PROJECT DATA`. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { Node } from '@orrery/api/objects';
import { HttpApiClient, readKubeconfigFile } from '@orrery/client';
import { SystemTimers } from '@orrery/runtime';
import { runProgram } from '../../../tools/bench/cluster/child-process.ts';
import { OrreryCluster } from '../../../tools/bench/cluster/orrery-cluster.ts';
import { startUpstreamHost } from '../../../tools/bench/upstream/upstream-host.ts';
import { eventually, kubectlOf, liveOperatorLife } from './operator-life.ts';
import { operatorName, type Version } from './operator-versions.ts';

const [side, project = '', data = ''] = process.argv.slice(2);
if (side === 'upstream') await startUpstreamHost(data, { 'bind-address': '0.0.0.0' });
else await OrreryCluster.up(data, ['--containers=runc', '--without=dashboard,recorder,log-collector,metrics-server']);

const kubeconfig = join(data, 'kubeconfig');
const api = new HttpApiClient(readKubeconfigFile(kubeconfig), new SystemTimers());
const kubectl = (...args: string[]) => kubectlOf(kubeconfig)(`--namespace=${operatorName}`, ...args);
const pods = async () => (await kubectl('get', 'pods', '-o=name')).trim().split('\n');
await eventually(async () => assert.ok((await api.list(Node)).items.some(({ spec }) => !spec.taints?.length)));

async function roll(): Promise<void> {
  await kubectl('scale', `deployment/${operatorName}`, '--replicas=2');
  await kubectl('rollout', 'status', `deployment/${operatorName}`, '--timeout=180s');
  await eventually(async () => assert.equal((await pods()).length, 2));
}

/** Only the leader has reconciled. This process's PID namespace has no other operators. */
async function killLeader(): Promise<void> {
  const script = `for pid in $(pgrep -f '^node dist/main.js'); do
    nsenter -t $pid -n curl -s 127.0.0.1:8080/metrics | grep -q '^leader_election_master_status.* 1' && kill -9 $pid && exit 0
  done; exit 1`;
  await runProgram('sh', ['-c', script]);
}

const image = (version: Version) => `orrery.local/${operatorName}:${version}`;
try {
  await liveOperatorLife(project, { api, kubeconfig, image, roll, killLeader });
  process.stdout.write('nothing is stranded\n');
} catch (error) {
  process.stderr.write(`${(error as Error).stack}\n${await kubectl('describe', 'pods')}`);
}
process.exit(0);
