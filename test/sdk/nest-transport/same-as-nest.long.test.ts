/**
 * The same Nest modules on Nest's own NATS transport and on the installed package.
 * @needs nats-server
 */
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { NatsServer } from '@orrery/nats-server';
import { MemoryLogger, systemHost, systemProcesses } from '@orrery/runtime';
import { UserProject } from '../../../tools/pack/user-project.ts';
import { builtOnce } from '../../../tools/test/built-once.ts';
import { eventually } from '../../support/eventually.ts';
import { cases } from './cases.fixture.ts';

jest.setTimeout(300_000);

type Results = Record<string, unknown>;

const versions = [
  ['10.4.22', '10.4.22', 'nats@2.29.3'],
  ['11.2.16', '11.2.12', 'nats@2.29.3'],
  ['12.8.0', '12.6.3', '@nats-io/transport-node@3.5.0'],
];
const services = ['shop', 'bank', 'caller'];
const without =
  '--without=scheduler,controller-manager,kubelet,container-runtime,kube-proxy,pod-network,dns,dashboard,recorder,log-collector,cloud-controller-manager,ingress-controller,metrics-server,volume-provisioner';

async function projectWith(directory: string, nest: readonly string[]): Promise<UserProject> {
  const packages = [...nest, '@nats-io/nats-core@3.5.0', 'reflect-metadata@0.2.2', 'rxjs@7.8.2'];
  const installed = await builtOnce({ kind: 'nests', inputs: [], settings: packages }, (into) =>
    new UserProject(into).install('--ignore-scripts', ...packages),
  );
  symlinkSync(join(installed, 'node_modules'), join(directory, 'node_modules'));
  const project = new UserProject(join(directory, 'project'));
  await project.installOrrery();
  await project.run('esbuild', [
    ...['on-nest', 'on-orrery'].map((name) => `${name}=${join(import.meta.dirname, `${name}.fixture.ts`)}`),
    ...'--bundle --format=esm --packages=external --outdir=. --out-extension:.js=.mjs'.split(' '),
    '--tsconfig-raw={"compilerOptions":{"experimentalDecorators":true}}',
    '--alias:@orrery/operator/nest=orrery/nest',
    '--alias:@orrery/operator=orrery/controller',
  ]);
  for (const name of services)
    writeFileSync(
      join(project.folder, `${name}.mjs`),
      `import { services } from './on-orrery.mjs'; export default services.${name};`,
    );
  return project;
}

async function takeResults({ folder }: UserProject): Promise<Results> {
  const path = join(folder, 'results.json');
  const read = () => JSON.parse(readFileSync(path, 'utf8'));
  await eventually('the cases have run', async () => Boolean(read()));
  const results = read();
  rmSync(path);
  return results;
}

async function onNest(project: UserProject): Promise<Results> {
  const folder = join(project.folder, 'nats');
  const { disk, timers, logger } = systemHost({ dataFolder: folder, logger: new MemoryLogger() });
  const users = [{ name: 'nest', password: 'nest', publish: ['>'], subscribe: ['>'] }];
  const server = new NatsServer({ folder, disk, port: 0, users, processes: systemProcesses, timers, logger });
  await server.start();
  const options = JSON.stringify({ servers: [server.address], user: 'nest', pass: 'nest' });
  await project.run(process.execPath, ['on-nest.mjs', options]).finally(() => server.stop());
  return takeResults(project);
}

describe.each(versions)('Nest %s', (version, ofMicroservices, client) => {
  let directory: string;
  let project: UserProject;
  let expected: Results;

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'orrery-nest-'));
    const nest = [`@nestjs/common@${version}`, `@nestjs/core@${version}`, `@nestjs/microservices@${ofMicroservices}`];
    project = await projectWith(directory, [...nest, client]);
    expected = await onNest(project);
  });
  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  describe.each(['--processes', '--bus=memory'])('and Orrery with %s', (mode) => {
    let actual: Results;
    let status: string;

    beforeAll(async () => {
      const orrery = (...args: string[]) => project.run('orrery', [...args, `--data=data${mode}`]);
      const files = services.map((name) => `--service=${name}.mjs`);
      await orrery('up', mode, without, '--containers=simulated', '--port=0', `--owner=${process.pid}`, ...files);
      try {
        actual = await takeResults(project);
        status = await orrery('status');
      } finally {
        await orrery('down');
      }
    });

    it.each(Object.entries(cases))('agree on %s', (title, [, part]) => {
      expect(JSON.stringify(expected[title])).toContain(part);
      expect(actual[title]).toEqual(expected[title]);
    });

    it("keep a service's global enhancers away from its status", () => {
      expect(status).toMatch(/bank-1 .*\bhealthy/);
    });
  });
});
