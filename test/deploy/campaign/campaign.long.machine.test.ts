/** @alone */
import { writeSync } from 'node:fs';
import { delimiter } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { recentNatsServer } from '../../hosts/harness/nats-server.ts';
import { eventually } from '../../support/eventually.ts';
import { succeeded } from '../../support/orrery-command.ts';
import { TestMachine } from '../../support/test-machine.ts';
import { DeployedCluster } from '../deployed-cluster.ts';
import { Campaign } from './campaign.ts';
import { DeploymentLoad, loadServices } from './deployment-load.ts';

jest.setTimeout(900_000);

const firstSeed = Number(process.env.ORRERY_SEED ?? 1);
const seeds = Array.from({ length: Number(process.env.ORRERY_RUNS ?? 5) }, (_, at) => firstSeed + at);

const machine = new TestMachine();
const inner = new DeployedCluster(machine);
const load = new DeploymentLoad(machine, inner);
const own = ['statefulset/till', 'statefulset/ledger'];
const scaled = ['deployment/apiserver', 'deployment/scheduler', 'deployment/controller-manager', ...own];
const campaign = new Campaign(machine, inner, load, {
  kinds: ['roll', 'scale', 'scale storage', 'lose volume', 'rotate'],
  rolled: [...scaled, 'statefulset/storage', 'statefulset/nats-cluster'],
  scaled,
  withVolume: [1, 2, 3].flatMap((number) => [`storage-${number}`, `nats-cluster-${number}`]),
});

const untilHealthy = () =>
  eventually('the deployment is healthy', async () => Boolean(succeeded(await inner.orrery('status', '--check'))));

beforeAll(async () => {
  process.env.PATH = [await recentNatsServer(), process.env.PATH].join(delimiter);
  await machine.start();
  await inner.prepare('--topology=ha', ...loadServices);
  const images = await inner.buildOwnImages();
  await machine.up('--without=dashboard,recorder,log-collector,ingress-controller,metrics-server');
  succeeded(await machine.orrery('image', 'load', images));
  await inner.outer('create', 'namespace', 'orrery');
  await inner.outer('apply', '-k', inner.folder);
  await inner.findApiIn('orrery');
  await load.start(250);
  await untilHealthy();
});
afterAll(() => {
  load.stop();
  return machine.remove();
});

it.each(seeds)('ten steps of seed %d lose nothing, and stop no write for over five seconds', async (seed) => {
  const reports = await campaign.run(seed, 10);
  await untilHealthy();
  writeSync(2, `seed ${seed}: kept ${JSON.stringify(await load.verify())}\n`);
  expect(reports.filter(({ stopSeconds }) => stopSeconds > 5)).toEqual([]);
});
