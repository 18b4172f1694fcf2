/**
 * The guide's lines for Testcontainers in other languages. Each program runs a shell script with its cluster's kubeconfig.
 *
 * @needs dockerd, docker, socat, tini, ipvsadm, nft
 */
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { onPath } from '../../tools/setup/on-path.mjs';
import { goProgram } from '../support/go-program.ts';
import { run, succeeded } from '../support/orrery-command.ts';
import { DockerEngine, driverImage } from './docker-engine.ts';
import { enginePort } from './engine-host.ts';
import { importWebImage, webImage, webPod } from './web-server.ts';

const timeoutMs = 1_200_000;
jest.setTimeout(timeoutMs);

const engine = new DockerEngine();
const { host } = engine;
const sources = join(import.meta.dirname, 'generic-containers');
const script = `cat > kubeconfig; export KUBECONFIG=kubeconfig
  docker save ${webImage} | docker exec -i "$1" orrery image load -
  echo "$POD" | kubectl create -f -; kubectl wait --for=condition=Ready --timeout=120s pod/web`;

beforeAll(async () => {
  await engine.start();
  await Promise.all([engine.loadDriverImage(), importWebImage(engine)]);
});
afterAll(() => engine.remove());

/** On the engine's host, because the guide's lines are for an engine whose ports are on loopback. It has no image of the reaper. */
async function expectRunningPod(...program: string[]): Promise<void> {
  const env = [`DOCKER_HOST=tcp://127.0.0.1:${enginePort}`, 'TESTCONTAINERS_RYUK_DISABLED=true', `POD=${webPod}`];
  expect(await host.shell('cd; env "$@"', ...env, ...program, driverImage, script)).toContain('pod/web condition met');
}

it('Go starts a cluster that runs a pod [needs go] [1 of generic containers]', async () => {
  await expectRunningPod(await goProgram(join(sources, 'go'), 'build'));
});

it('Java starts a cluster that runs a pod [needs mvn, java] [1 of generic containers]', async () => {
  const [project, libraries] = [join(host.folder, 'pom.xml'), join(host.folder, 'libraries')];
  copyFileSync(join(sources, 'java/pom.xml'), project);
  const goal = ['dependency:copy-dependencies', `-DoutputDirectory=${libraries}`];
  succeeded(await run('mvn', ['--batch-mode', '--quiet', '--file', project, ...goal], { timeoutMs }));
  await expectRunningPod(onPath('java') ?? 'java', '-cp', `${libraries}/*`, join(sources, 'java/Main.java'));
});

it('Python starts a cluster that runs a pod [needs python3] [1 of generic containers]', async () => {
  const venv = join(host.folder, 'venv');
  const install = 'python3 -m venv "$1"; "$1/bin/pip" install --quiet --no-compile -r "$2/python/requirements.txt"';
  succeeded(await run('sh', ['-ec', install, 'sh', venv, sources], { timeoutMs }));
  await expectRunningPod(join(venv, 'bin/python'), join(sources, 'python/main.py'));
});
