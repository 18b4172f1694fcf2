import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { Pod } from '@orrery/api/objects';
import { CertificateAuthority } from '@orrery/certificates';
import { kubeconfig, services } from '@orrery/cluster';
import { startCluster, type TestCluster } from '@orrery/testing';
import { eventually } from '../support/eventually.ts';
import { CommandLineCluster, repository } from '../support/orrery-command.ts';
import { BulkIndex, Receiver } from './receiver.fixture.ts';
import { RotatedLog } from './rotated-log.fixture.ts';

let folder: string;
let index: BulkIndex;
let receiver: Receiver;
let closeAfter: TestCluster | undefined;

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'orrery-logs-'));
  index = new BulkIndex();
  receiver = await new Receiver(index.respond).start();
});
afterEach(async () => {
  await closeAfter?.close();
  closeAfter = undefined;
  await receiver.stop();
  rmSync(folder, { recursive: true });
});

function file(name: string, content: string | object): string {
  writeFileSync(join(folder, name), typeof content === 'string' ? content : JSON.stringify(content));
  return join(folder, name);
}

const podOf = (name: string, script: string) => ({
  metadata: { namespace: 'default', name, labels: { app: name } },
  spec: {
    nodeName: 'node-1',
    restartPolicy: 'Never' as const,
    containers: [{ name: 'app', image: 'busybox', command: ['sh', '-c', script] }],
  },
});

it('ships the line of a simulated pod that is deleted as soon as it has exited', async () => {
  const settings = { 'log-collector': { elasticsearch: { url: receiver.url } } };
  const cluster = await startCluster({ time: 'real', logCollector: true, settings });
  closeAfter = cluster;
  const key = { namespace: 'default', name: 'brief' };
  await cluster.api.create(Pod, podOf('brief', 'echo hello'));
  await cluster.waitFor(Pod, key, (pod) => pod?.status.phase === 'Succeeded');
  await cluster.api.delete(Pod, key);
  await eventually('the line arrives', async () => index.documents.size > 0);
  const kubernetes = {
    host: 'node-1',
    namespace_name: 'default',
    pod_name: 'brief',
    container_name: 'app',
    labels: { app: 'brief' },
  };
  expect([...index.documents.values()]).toMatchObject([{ message: 'hello', kubernetes }]);
});

describe('the collector as a process', () => {
  let cluster: TestCluster;
  let collector: ChildProcess | undefined;
  beforeAll(async () => {
    cluster = await startCluster({ time: 'real', https: true, logCollector: true, nodes: 0 });
  });
  afterAll(() => cluster.close());

  async function start(): Promise<void> {
    const { authority } = cluster.certificates;
    const keyPair = await CertificateAuthority.load(authority).issue({
      commonName: services['log-collector'].user ?? '',
    });
    const server = `https://127.0.0.1:${cluster.apiPort}`;
    const access = kubeconfig({
      cluster: 'any',
      server,
      certificateAuthority: authority.certificate,
      user: 'logs',
      ...keyPair,
    });
    const settings = {
      nodeName: 'node-1',
      podLogsFolder: join(folder, 'pods'),
      kubeconfig: file('kubeconfig', access),
      elasticsearch: { url: receiver.url },
    };
    const service = { cluster: 'any', instance: 'node-1', folder: join(folder, 'own'), logLevel: 'error', settings };
    const program = join(repository, 'apps/orrery/dist/programs/log-collector.js');
    collector = spawn(process.execPath, [program, file('service.json', service)], { stdio: 'inherit' });
  }

  async function kill(): Promise<void> {
    if (collector?.kill('SIGKILL')) await once(collector, 'exit');
    collector = undefined;
  }

  it('loses none of 100,000 lines across rotation, kill -9 and an outage of the destination [long]', async () => {
    const { metadata } = await cluster.api.create(Pod, podOf('counter', 'seq 100000'));
    const log = new RotatedLog(join(folder, `pods/default_counter_${metadata.uid}/app/0.log`));
    const burst = () => {
      log.write(10_000);
      log.rotate(2);
    };
    const arrived = (count: number) => eventually(`${count} lines arrive`, async () => index.documents.size >= count);
    const buffer = join(folder, 'own/buffer');
    try {
      // Killed between a request and its response.
      const killed = Promise.withResolvers<void>();
      receiver.respond = (request) => {
        if (index.documents.size >= 15_000) killed.resolve(kill());
        return index.respond(request);
      };
      burst();
      burst();
      await start();
      await killed.promise;
      receiver.respond = index.respond;
      burst();
      await start();
      await arrived(30_000);
      expect(index.conflicts).toBeGreaterThan(0);

      await receiver.stop();
      for (const _ of [1, 2, 3]) burst();
      const bufferedUpTo = () => Math.max(...readdirSync(buffer).map((name) => Number.parseInt(name, 10)));
      await eventually('the lines are buffered', async () => existsSync(buffer) && bufferedUpTo() > 55_000);
      await kill();
      // Now the first of the buffered lines are in no log file.
      burst();
      await start();
      await receiver.start();
      await arrived(70_000);
      for (const _ of [1, 2, 3]) burst();
      await arrived(100_000);
    } finally {
      await kill();
    }
    const documents = [...index.documents.values()];
    expect(documents).toHaveLength(100_000);
    expect(
      documents.findIndex(
        ({ message, kubernetes }, at) => message !== String(at + 1) || kubernetes.labels?.app !== 'counter',
      ),
    ).toBe(-1);
  });
});

describe('orrery up', () => {
  const cluster = new CommandLineCluster();
  afterAll(() => cluster.remove());

  it('ships each line of the services once, however many nodes there are, with the credentials of --log-config', async () => {
    receiver.respond = (request) =>
      request.headers.authorization === 'Bearer secret' ? index.respond(request) : { status: 401 };
    file('token', 'secret\n');
    const config = file('logs.yaml', 'elasticsearch: {bearerTokenFile: token}');
    await cluster.up('--bus', 'memory', '--nodes', '3', '--log-elasticsearch', receiver.url, '--log-config', config);
    await cluster.down();
    const started = [...index.documents.values()].filter(({ json }) => json?.message === 'service started');
    expect(started.filter(({ orrery_service }) => orrery_service === 'scheduler-1')).toHaveLength(1);
  });

  it.each([
    [['--log-loki', 'loki:3100'], '--log-loki must be a URL'],
    [['--log-otlp', 'https://user:secret@127.0.0.1'], 'must not contain credentials'],
    [['--log-config', 'missing.yaml'], 'missing.yaml'],
  ])('rejects %j', async (flags, message) => {
    const { exitCode, stderr } = await cluster.orrery('up', '--bus', 'memory', '--port', '0', ...flags);
    expect([exitCode > 0, stderr]).toEqual([true, expect.stringContaining(message)]);
  });
});
