/** @needs dockerd, docker, setpriv, socat, tini, curl */
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { DockerEngine, driverImage } from '../../docker/docker-engine.ts';
import { failuresAtSteps } from './each-step.ts';

jest.setTimeout(3_600_000);

const engine = new DockerEngine();
const { user } = engine;
const flags = ['--driver', 'docker', '--driver-image', driverImage, '--containers', 'simulated', '--bus', 'memory'];
const check = () => user.shell('kubectl --kubeconfig ~/.local/state/orrery/new/kubeconfig get configmap kept');
const onEngine = () => user.shell('docker ps --all --quiet; docker volume ls --quiet');
let before: string;

beforeAll(async () => {
  await engine.start('env', 'sed');
  await engine.loadDriverImage();
  await user.shell(
    `orrery up old "$@"; kubectl --kubeconfig ~/.local/state/orrery/old/kubeconfig create configmap kept
    orrery snapshot save saved --name old; orrery backup backup --name old; orrery down old`,
    ...flags,
  );
  before = await onEngine();
});
afterAll(() => engine.remove());

async function remove(): Promise<void> {
  await user.shell('orrery down new --remove');
  expect(await onEngine()).toBe(before);
}

it('orrery up --driver docker on a restored backup can be repeated after it was killed at any step', async () => {
  const restore = () => user.shell('orrery restore backup --name new');
  await restore();
  const way = { machine: user, args: ['up', 'new', ...flags], check, remove: () => remove().then(restore) };
  expect(await failuresAtSteps(way).finally(remove)).toEqual([]);
});

it('orrery fork in Docker can be repeated after it was killed at any step', async () => {
  const args = ['fork', 'new', '--name', 'old', '--snapshot', 'saved'];
  // The first fork also marks its original's volume as shared.
  const unshare = () => user.shell(`sed -i 's/,"isShared":true//' ~/.local/state/orrery/old/cluster-record.json`);
  expect(await failuresAtSteps({ machine: user, args, check, remove: () => remove().then(unshare) })).toEqual([]);
});
