import { rmSync } from 'node:fs';
import { loadBaseImages, serveDebianPackages } from '../../test/docker/base-images.ts';
import { DockerEngine } from '../../test/docker/docker-engine.ts';
import { succeeded } from '../../test/support/orrery-command.ts';
import { TestMachine } from '../../test/support/test-machine.ts';
import { onPath } from '../setup/on-path.mjs';
import type { Bench, Benchmark, Figure } from './report/figure.ts';
import { standingTargets } from './report/standing-targets.ts';
import { median } from './report/statistics.ts';

const binaries = ['docker', 'dockerd', 'mmdebstrap', 'runc', 'nats-server', 'kubectl'];
const buildTimeoutMs = 15 * 60_000;
const { dockerStart, dockerImage } = standingTargets;

export const dockerDriver: Benchmark = {
  name: 'docker-driver',
  about: '`orrery up --driver docker` with its image present, beside a start as root on the host; and the image',
  async run(bench: Bench): Promise<Figure[]> {
    if (process.getuid?.() !== 0 || !binaries.every((name) => onPath(name))) {
      const note = `needs root, ${binaries.join(', ')}`;
      return [dockerStart, dockerImage].map((target) => ({ ...target, value: undefined, note }));
    }
    const [engine, native] = [new DockerEngine(), new TestMachine()];
    try {
      await Promise.all([engine.start(), native.start()]);
      await loadBaseImages(engine.host.shell.bind(engine.host));
      await serveDebianPackages(engine.host.shell.bind(engine.host));
      return await measure(engine, native, bench);
    } finally {
      await Promise.all([engine.remove(), native.remove()]);
    }
  },
};

async function measure(engine: DockerEngine, native: TestMachine, { pairs, progress }: Bench): Promise<Figure[]> {
  const startOnDocker = () => secondsToReady(engine.user, '--driver=docker');
  const startNatively = () => secondsToReady(native, '--containers=runc');
  progress('building the image, and filling the code caches');
  const first = await startOnDocker();
  await startNatively();
  const samples: { docker: number; host: number }[] = [];
  for (let pair = 0; pair < pairs; pair++) {
    const [docker, host] = [await startOnDocker(), await startNatively()];
    progress(`${docker.toFixed(2)} s with Docker, ${host.toFixed(2)} s natively`);
    samples.push({ docker, host });
  }
  const image = await engine.docker('images', '--quiet', 'orrery-driver');
  const bytes = Number(await engine.docker('image', 'inspect', '--format={{.Size}}', image));
  const seconds = (values: number[]) => ({ value: median(values), unit: 's', note: `median of ${pairs}` });
  return [
    { name: 'start to Ready, native', ...seconds(samples.map(({ host }) => host)) },
    { name: 'start to Ready, --driver docker', ...seconds(samples.map(({ docker }) => docker)) },
    { ...dockerStart, ...seconds(samples.map(({ docker, host }) => docker - host)) },
    { name: 'the first start, with the build', value: first, unit: 's', note: 'without downloads' },
    { ...dockerImage, value: bytes / 1e6, note: "on a base made of Debian's packages" },
  ];
}

/** Of a new cluster, which is then removed. */
async function secondsToReady(machine: TestMachine, flag: string): Promise<number> {
  const started = performance.now();
  succeeded(await machine.run([...machine.orreryCommand, 'up', flag], '', buildTimeoutMs));
  const seconds = (performance.now() - started) / 1000;
  succeeded(await machine.orrery('down', ...(flag.includes('docker') ? ['--remove'] : [])));
  rmSync(machine.data, { recursive: true, force: true });
  return seconds;
}
