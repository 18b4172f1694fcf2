/** @needs nats-server */
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { getCiphers } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { NatsBus, type NatsTls } from '@orrery/bus';
import { CertificateAuthority } from '@orrery/certificates';
import { type BrokerCertificates, NatsServer } from '@orrery/nats-server';
import { FileDisk, MemoryLogger, systemHost, systemProcesses, VirtualTime } from '@orrery/runtime';
import { greetedByBroker, securedWithBroker } from '../support/broker-handshake.ts';
import { eventually } from '../support/eventually.ts';

const year = 365 * 86_400_000;
const names = ['127.0.0.1'];
const users = [{ name: 'tester', password: 'secret', publish: ['>'], subscribe: ['>'] }];

const folder = mkdtempSync(join(tmpdir(), 'orrery-broker-tls-'));
const logger = new MemoryLogger();
const host = systemHost({ dataFolder: folder, logger });
const buses: NatsBus[] = [];
const servers: NatsServer[] = [];
/** Two years old, and the same two years ago: what it signed then has expired. */
let authority: CertificateAuthority;
let earlierAuthority: CertificateAuthority;
let stranger: CertificateAuthority;
let broker: NatsServer;
/** With what the services of the broker speak TLS. */
let own: NatsTls;

beforeAll(async () => {
  earlierAuthority = await CertificateAuthority.create('broker', new VirtualTime(Date.now() - 2 * year));
  authority = CertificateAuthority.load(earlierAuthority.keyPair);
  stranger = await CertificateAuthority.create('broker');
  broker = await started('broker', await certificatesOf(authority));
  own = broker.clientTls ?? {};
});
afterAll(async () => {
  for (const bus of buses) await bus.close();
  for (const server of servers) await server.stop();
  rmSync(folder, { recursive: true });
});

async function certificatesOf(from: CertificateAuthority): Promise<BrokerCertificates> {
  const server = await from.issue({ commonName: 'nats', names });
  return { authority: from.keyPair, server, client: await from.issue({ commonName: 'orrery' }) };
}

async function started(name: string, certificates?: BrokerCertificates): Promise<NatsServer> {
  const place = join(folder, name);
  const parts = { folder: place, disk: new FileDisk(place), port: 0, users, processes: systemProcesses };
  const server = new NatsServer({ ...parts, certificates, timers: host.timers, logger });
  servers.push(server);
  await server.start();
  return server;
}

async function connected(server: string, tls?: NatsTls, connectTimeoutMs?: number): Promise<NatsBus> {
  const login = { servers: [server], user: 'tester', password: 'secret', connectTimeoutMs };
  const bus = await NatsBus.connect({ ...host, ...login, tls });
  buses.push(bus);
  return bus;
}

/** A file with a certificate and its key. */
function pemFile(name: string, { certificate, key }: { certificate: string; key: string }): string {
  const path = join(folder, name);
  writeFileSync(path, `${certificate}\n${key}`);
  return path;
}

async function answers(bus: NatsBus): Promise<void> {
  const subscription = await bus.serve('echo', ({ data }) => data);
  expect(Buffer.from(await bus.request('echo', Buffer.from('hello'))).toString()).toBe('hello');
  await subscription.stop();
}

describe('a broker with certificates', () => {
  it('serves a client that shows one of its authority, also after it was killed', async () => {
    const bus = await connected(broker.address, own);
    await answers(bus);
    const foundAgain = new Promise<void>((resolve) => void bus.onReconnect(resolve));
    await broker.kill();
    await broker.start();
    await answers(await connected(broker.address, own));
    await foundAgain;
    await answers(bus);
  });

  it('hears nothing of a client that speaks without TLS', async () => {
    const socket = await greetedByBroker(broker.port);
    const heard: Buffer[] = [];
    socket.on('data', (data: Buffer) => heard.push(data)).on('error', () => undefined);
    socket.write('CONNECT {"user":"tester","pass":"secret"}\r\nPING\r\n');
    await once(socket, 'close');
    expect(Buffer.concat(heard).toString()).not.toContain('PONG');
  });

  it('refuses a client without a certificate, with an expired one, and with one of another authority', async () => {
    const expired = pemFile('expired.pem', await earlierAuthority.issue({ commonName: 'orrery' }));
    const foreign = pemFile('foreign.pem', await stranger.issue({ commonName: 'orrery' }));
    const refused = { name: 'BrokerTlsError', message: expect.stringContaining('it refuses this client') };
    const { caFile } = own;
    // With TLS 1.3 a TCP reset can overtake the broker's alert; the client then learns the cause from a retry.
    await expect(connected(broker.address, { caFile })).rejects.toMatchObject(refused);
    for (const file of [expired, foreign]) {
      const tls = { caFile, certFile: file, keyFile: file };
      await expect(connected(broker.address, tls)).rejects.toMatchObject(refused);
    }
    for (const reason of ["didn't provide a certificate", 'has expired', 'unknown authority']) {
      const isLogged = async () => logger.lines.some(({ fields }) => String(fields.line).includes(reason));
      await eventually(`the broker logs "${reason}"`, isLogged);
    }
  });

  it('takes only versions and cipher suites of the benchmark’s list', async () => {
    const { certificate: ca } = authority.keyPair;
    const { certificate: cert, key } = await authority.issue({ commonName: 'orrery' });
    const agreed = async (options: object): Promise<string> => {
      try {
        const socket = await securedWithBroker(broker.port, { ca, cert, key, ...options });
        const suite = `${socket.getProtocol()} ${socket.getCipher().name}`;
        socket.destroy();
        return suite;
      } catch {
        return 'none';
      }
    };
    const old = { minVersion: 'TLSv1', maxVersion: 'TLSv1.1', ciphers: 'DEFAULT@SECLEVEL=0' };
    expect(await agreed(old)).toBe('none');
    expect(await agreed({})).toMatch(/^TLSv1.3 /);
    const suites = getCiphers().filter((suite) => !suite.startsWith('tls_'));
    const taken = new Set<string>();
    for (const suite of suites)
      taken.add(await agreed({ maxVersion: 'TLSv1.2', ciphers: `${suite.toUpperCase()}:@SECLEVEL=0` }));
    taken.delete('none');
    expect([...taken].sort()).toEqual(
      ['AES128-GCM-SHA256', 'AES256-GCM-SHA384', 'CHACHA20-POLY1305'].map((name) => `TLSv1.2 ECDHE-ECDSA-${name}`),
    );
  });

  it('uses new ones for new connections, and keeps the open ones', async () => {
    const bus = await connected(broker.address, own);
    const log = await bus.log('kept', { subjects: ['kept.>'], bytesMax: 1_000_000 });
    const { certificate: ca } = authority.keyPair;
    const shown = async (): Promise<string | undefined> => {
      const { certificate: cert, key } = await authority.issue({ commonName: 'orrery' });
      const socket = await securedWithBroker(broker.port, { ca, cert, key });
      const shown = socket.getPeerX509Certificate()?.toString();
      socket.destroy();
      return shown;
    };
    const renewed = await certificatesOf(authority);
    expect(await shown()).not.toBe(`${renewed.server.certificate}\n`);
    await broker.renewCertificates(renewed);
    expect(await shown()).toBe(`${renewed.server.certificate}\n`);
    await answers(bus);
    await log.append({ subject: 'kept.entry', data: Buffer.from('1'), position: 1 }, 0);
    expect(logger.lines.filter(({ message }) => message === 'broker lost')).toHaveLength(1);
  });

  it('goes on with the old ones where the new ones are none', async () => {
    const { server, ...rest } = await certificatesOf(authority);
    const broken = { ...rest, server: { ...server, certificate: 'nothing' } };
    await expect(broker.renewCertificates(broken)).rejects.toMatchObject({
      name: 'BrokerReloadError',
      message: expect.stringContaining('certificate'),
    });
    await broker.kill();
    await broker.start();
    await answers(await connected(broker.address, own));
  });

  it('says at the start what is wrong with them', async () => {
    const { server, ...rest } = await certificatesOf(authority);
    const broken = { ...rest, server: { ...server, certificate: 'nothing' } };
    await expect(started('broken', broken)).rejects.toMatchObject({
      name: 'BrokerStartError',
      message: expect.stringContaining('error parsing X509 certificate/key pair'),
    });
  });
});

describe('a client of a broker', () => {
  it('speaks to none that another authority knows, or whose certificate has expired or is another server’s', async () => {
    const server = await earlierAuthority.issue({ commonName: 'nats', names });
    const elsewhere = await authority.issue({ commonName: 'nats', names: ['localhost', '192.0.2.1'] });
    const certificates = await certificatesOf(authority);
    const expired = await started('expired', { ...certificates, server });
    const other = await started('elsewhere', { ...certificates, server: elsewhere });
    const foreign = await started('foreign', await certificatesOf(stranger));
    for (const [address, reason] of [
      [foreign.address, 'unable to verify the first certificate'],
      [expired.address, 'certificate has expired'],
      [other.address, 'IP: 127.0.0.1 is not in the cert'],
    ] as const) {
      const message = expect.stringContaining(reason);
      await expect(connected(address, own)).rejects.toMatchObject({ name: 'BrokerTlsError', message });
    }
  });

  it('names a file that cannot be read', async () => {
    for (const [file, reason] of [
      [join(folder, 'nowhere.pem'), 'no such file'],
      [folder, 'directory'],
    ] as const) {
      const message = expect.stringContaining(reason);
      const connecting = connected(broker.address, { ...own, caFile: file });
      await expect(connecting).rejects.toMatchObject({ name: 'BrokerTlsError', message });
    }
  });

  it('speaks without TLS where neither its URL nor the broker asks for it, and never where its URL does', async () => {
    const plain = await started('plain');
    await answers(await connected(plain.address));
    await answers(await connected(`nats://${plain.address}`));
    const message = expect.stringContaining("does not support 'tls'");
    await expect(connected(`tls://${plain.address}`, undefined, 0)).rejects.toMatchObject({ message });
    await expect(connected(plain.address, own, 0)).rejects.toMatchObject({ message });
    await answers(await connected(`tls://${broker.address}`, own));
  });
});
