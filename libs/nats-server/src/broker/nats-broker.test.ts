/** @needs nats-server, mkfifo */
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { Subjects } from '@orrery/bus';
import { FileDisk, systemProcesses, type VirtualHost, virtualHost } from '@orrery/runtime';
import { RevisionHistory } from '@orrery/service';
import { NatsBroker } from './nats-broker.ts';

const marker = 'jetstream/jetstream/marker';

let folder: string;
let disk: FileDisk;
let host: VirtualHost;
let broker: NatsBroker;
let storageRevision: number;

/** A real nats-server under a supervisor in virtual time. */
function newBroker(): NatsBroker {
  return new NatsBroker({
    subjects: new Subjects('orrery'),
    folder,
    users: (password) => [{ name: 'tester', password: password('tester'), publish: ['>'], subscribe: ['>'] }],
    certificates: undefined,
    routePorts: undefined,
    predecessor: undefined,
    host,
    childProcesses: systemProcesses,
    revisions: new RevisionHistory(host.clock),
    storageRevision: async () => storageRevision,
    onProcess: async () => undefined,
  });
}

const status = async () => broker.units[0]?.status();
const hasData = async () => (await disk.readFile(marker)) !== undefined;

/** `status` waits for the probe of each second. */
async function probeFor(seconds: number): Promise<void> {
  for (let second = 0; second < seconds; second++) {
    await host.time.advance('1s');
    await status();
  }
}

beforeEach(async () => {
  folder = (await systemProcesses.run('mktemp', ['-d', '-t', 'orrery-nats-XXXXXX'])).stdout.trim();
  disk = new FileDisk(folder);
  await disk.writeFile(marker, Buffer.from('of the last run'));
  host = virtualHost({ seed: 1 });
  storageRevision = 0;
  broker = newBroker();
});

afterEach(async () => {
  await broker.units[0]?.kill();
  await broker.stop();
  await disk.remove('');
});

it('serves its monitoring endpoints only below a secret path', async () => {
  await broker.start();
  const url = String(broker.units[0]?.monitoringUrl);
  const pages = ['/', '/varz', '/connz', '/subsz', '/jsz'];
  const statuses = (base: string) => Promise.all(pages.map(async (page) => (await fetch(base + page)).status));
  expect(await statuses(new URL(url).origin)).toEqual(pages.map(() => 404));
  expect((await fetch(`${url}/varz`)).status).toBe(200);
});

describe('stopping the broker', () => {
  it.each([
    ['keeps the data of a healthy server', 0, 20, true],
    ['keeps the data of a server that has lagged no longer than an election takes', 100, 12, true],
    ['discards the data of a server that has been unhealthy for 10 s', 100, 20, false],
  ])('%s', async (_, revision, seconds, isKept) => {
    await broker.start();
    storageRevision = revision;
    await probeFor(seconds);
    expect(await status()).toMatchObject({ healthy: revision === 0, restarts: 0 });
    await broker.stop();
    expect(await hasData()).toBe(isKept);

    broker = newBroker();
    await broker.start();
    expect(await status()).toMatchObject({ state: 'running', healthy: true });
    expect(await hasData()).toBe(isKept);
  });
});

it('a cold start waits 30 s for a server to read its data, then starts it without', async () => {
  // nats-server blocks when it opens this pipe, as on a stream that takes long to recover.
  const stream = `${folder}/jetstream/jetstream/$G/streams/slow`;
  await systemProcesses.run('sh', ['-c', 'mkdir -p "$0" && mkfifo "$0/meta.inf"', stream]);
  const starting = broker.start();
  while (!broker.units[0]?.isStarting) await host.time.settle();
  const { server } = broker.units[0];
  const { processId } = server;

  await host.time.advance('29s');
  expect(server.processId).toBe(processId);
  expect(await hasData()).toBe(true);

  await host.time.advance('1s');
  await starting;
  expect(await status()).toMatchObject({ state: 'running', healthy: true, restarts: 1 });
  expect(await hasData()).toBe(false);
});
