/** Runs the scenarios of `FOLDER/scenarios.json` with real containers, and writes `FOLDER/observations.json`. `runWithContainers` starts it. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Node } from '@orrery/api/objects';
import { HttpApiClient } from '@orrery/client';
import { buildImage, busyboxFiles, storeArchive } from '@orrery/container-runtime';
import { MemoryLogger, systemHost } from '@orrery/runtime';
import { runProgram } from '../../../bench/cluster/child-process.ts';
import { commandOf, OrreryCluster } from '../../../bench/cluster/orrery-cluster.ts';
import { until } from '../../../bench/upstream/upstream-control-plane.ts';
import { storeUpstreamImage } from '../../../bench/upstream/upstream-host.ts';
import { checkout } from '../../../pack/user-project.ts';
import { comparedVersion } from '../../run/suite.ts';
import { image } from '../scenarios/chart.ts';
import { runStages } from './run-stages.ts';
import { startUpstreamSide } from './upstream-side.ts';

/** A server that takes no flags, and exits with 0 on SIGTERM. */
const serve = `#!/bin/sh
trap 'exit 0' TERM
[ $# = 0 ] || exit 2
httpd -p "\${LISTEN:-7000}" -h /www || exit 1
sleep 86400 & wait
`;

const [side, folder = ''] = process.argv.slice(2);
const data = join(folder, 'cluster');
const files = {
  ...(await busyboxFiles()),
  '/bin/serve': { content: serve, mode: 0o755 },
  '/www/index.html': { content: 'up' },
};
const archive = buildImage({ reference: image, files, command: ['serve'] });
if (side === 'upstream') storeUpstreamImage(archive, data);
else await storeArchive(archive, image, join(data, 'images'));

const { access, restart } = await (side === 'upstream' ? startUpstreamSide(data) : startOrrery());
const host = systemHost({ dataFolder: folder, logger: new MemoryLogger() });
const api = new HttpApiClient(access, host.timers);
await until(async () => (await api.list(Node, {})).items.some(({ spec }) => !spec.taints?.length));
const scenarios = JSON.parse(readFileSync(join(folder, 'scenarios.json'), 'utf8'));
writeFileSync(join(folder, 'observations.json'), JSON.stringify(await runStages(scenarios, { api, host, restart })));
process.exit(0);

async function startOrrery() {
  const options = ['--containers=runc', '--processes', '--without=dashboard,recorder,log-collector,metrics-server'];
  const cluster = await OrreryCluster.up(data, [...options, `--kubernetes-version=${comparedVersion}`]);
  return {
    access: cluster.access,
    async restart(service: string) {
      await runProgram(process.execPath, [commandOf(checkout), 'kill', `${service}-node-1`, '--data', data]);
    },
  };
}
