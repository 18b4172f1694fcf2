/** `measure.ts FOLDER [CHECKOUT]` times each operation on a new cluster, without a checkout on upstream's, and prints the seconds as JSON. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { runProgram } from '../cluster/child-process.ts';
import { commandOf } from '../cluster/orrery-cluster.ts';
import { secondsOf } from '../report/seconds-of.ts';
import { startUpstreamHost, storeUpstreamImage } from '../upstream/upstream-host.ts';
import { operations } from './operations.ts';
import { imageArchive, RealNode } from './real-node.ts';

const [folder = '', build = ''] = process.argv.slice(2);
const orrery = (...args: string[]) => runProgram(process.execPath, [commandOf(build), ...args, '--data', folder]);

async function startOrrery(): Promise<RealNode> {
  await orrery('up', '--containers=runc');
  return new RealNode(folder, (archive) => orrery('image', 'load', archive));
}

async function startUpstream(): Promise<RealNode> {
  storeUpstreamImage(await imageArchive('orrery.local/none:1'), folder);
  const open = { authentication: { anonymous: { enabled: true }, webhook: { enabled: false } } };
  const kubelet = { enableServer: true, ...open, authorization: { mode: 'AlwaysAllow' } };
  await startUpstreamHost(folder, { 'kubelet-preferred-address-types': 'InternalIP' }, kubelet);
  return new RealNode(folder, (archive) => runProgram('ctr', ['-n', 'k8s.io', 'images', 'import', archive]));
}

const node = await (build ? startOrrery() : startUpstream());
mkdirSync(join(folder, 'bench'));
process.chdir(join(folder, 'bench'));
await node.prepare();
const seconds: Record<string, number> = {};
for (const [title, prepare] of Object.entries(operations)) seconds[title] = await secondsOf(await prepare(node));
process.stdout.write(JSON.stringify(seconds), () => process.exit(0));
