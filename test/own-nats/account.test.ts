/** @needs nats-server */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { nkeys } from '@nats-io/nats-core';
import { NatsAccount, NatsBus, openRegistryLogToWrite, Subjects } from '@orrery/bus';
import { User } from '../support/command-user.ts';
import { GuideServer, guideConfiguration, writeGuideFiles } from './guide-server.ts';

jest.setTimeout(60_000);

const user = new User();
const subjects = new Subjects('orrery');
const opened: { close(): Promise<void> }[] = [];
const withoutAccounts = guideConfiguration.replace(/accounts \{.*/s, '');
let server: GuideServer;

beforeAll(() => writeGuideFiles(user));
afterEach(async () => {
  for (const one of opened.splice(0)) await one.close();
  await server.process.stop();
});
afterAll(() => user.leave());

async function connect(query?: string): Promise<NatsAccount> {
  const account = await NatsAccount.connect(server.options(query), subjects);
  opened.push(account);
  return account;
}

async function accountOn(configuration?: string, query?: string): Promise<NatsAccount> {
  server = await GuideServer.start(user, configuration);
  return connect(query);
}

describe('credentials', () => {
  const [operator, system, account, key] = [
    nkeys.createOperator(),
    nkeys.createAccount(),
    nkeys.createAccount(),
    nkeys.createUser(),
  ];
  const seed = Buffer.from(key.getSeed()).toString();
  const jwt = (issuer: typeof key, subject: typeof key, nats: object): string => {
    const claims = { iat: 1, iss: issuer.getPublicKey(), sub: subject.getPublicKey(), nats: { ...nats, version: 2 } };
    const signed = [{ typ: 'JWT', alg: 'ed25519-nkey' }, claims]
      .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
      .join('.');
    return `${signed}.${Buffer.from(issuer.sign(Buffer.from(signed))).toString('base64url')}`;
  };
  const unlimited = { subs: -1, data: -1, payload: -1 };
  const limits = { ...unlimited, conn: -1, mem_storage: -1, disk_storage: -1, streams: -1, consumer: -1 };
  const operatorMode = `operator: "${jwt(operator, operator, { type: 'operator' })}"
    system_account: ${system.getPublicKey()}
    resolver: MEMORY
    resolver_preload {
      ${system.getPublicKey()}: "${jwt(operator, system, { type: 'account' })}"
      ${account.getPublicKey()}: "${jwt(operator, account, { type: 'account', limits })}"
    }`;
  const block = (name: string, text: string) => `-----BEGIN ${name}-----\n${text}\n------END ${name}------\n`;
  const creds =
    block('NATS USER JWT', jwt(account, key, { type: 'user', ...unlimited })) + block('USER NKEY SEED', seed);

  it.each([
    ['creds', operatorMode, creds],
    ['nkey', `authorization { users: [{ nkey: ${key.getPublicKey()} }] }`, `${seed}\n`],
    ['token-file', 'authorization { token: "a token" }', 'a token\n'],
    ['user=ann&password-file', 'authorization { user: ann, password: "pä$$" }', 'pä$$\n'],
  ])('%s authenticates, also as Windows saves it', async (parameter, configuration, text) => {
    server = await GuideServer.start(user, withoutAccounts + configuration);
    for (const content of [text, Buffer.from(`\uFEFF${text.replaceAll('\n', '\r\n')}`, 'utf16le')]) {
      writeFileSync(join(user.home, 'secret'), content);
      expect(await (await connect(`ca=ca.pem&${parameter}=secret`)).check(true)).toEqual([]);
    }
    await expect(connect('ca=ca.pem')).rejects.toThrow('requires credentials');
    await expect(connect(`ca=ca.pem&${parameter}=ca.pem`)).rejects.toThrow('ca.pem must contain');
  });

  it('a client certificate authenticates, and an unknown CA is an error', async () => {
    const configuration = withoutAccounts.replace('tls {', 'tls { verify: true, ca_file: "ca.pem",');
    const own = 'cert=client.pem&key=client-key.pem';
    expect(await (await accountOn(configuration, `${own}&ca=ca.pem`)).check(true)).toEqual([]);
    await expect(connect(own)).rejects.toThrow('no TLS');
  });
});

describe('the check', () => {
  const permissions = [...guideConfiguration.matchAll(/(\w+) \{ allow: (.*) \}/g)].flatMap(
    ([line, operation, list = '']) => (JSON.parse(list) as string[]).map((subject) => ({ line, operation, subject })),
  );

  it.each(permissions)(
    'prints the missing permission to $operation to $subject',
    async ({ line, operation, subject }) => {
      const account = await accountOn(guideConfiguration.replace(line, () => line.replace(subject, 'other')));
      await expect(account.check(false)).rejects.toThrow(`${operation} { allow: ["${subject}"] }`);
    },
  );

  it.each([
    [/^ *jetstream.*/gm, 'jetstream { store_dir'],
    [/jetstream: enabled/, 'jetstream: enabled'],
    [/max_payload.*/, 'max_payload: 8MB'],
  ])('prints what is missing without %s', async (removed, advice) => {
    await expect((await accountOn(guideConfiguration.replace(removed, ''))).check(true)).rejects.toThrow(advice);
  });

  it('asks for consumers by the number of nodes', async () => {
    const account = await accountOn(
      guideConfiguration.replace('jetstream: enabled', 'jetstream { max_consumers: 500 }'),
    );
    expect([await account.check(true, 3), await account.check(true, 200)]).toEqual([
      [],
      [expect.stringContaining('max_consumers: 3200')],
    ]);
  });

  it("warns of an account's limits, within which the registry log still gets past a gap", async () => {
    const limits = 'jetstream { max_file: 16MB, max_streams: 1 }, limits { max_payload: 1MB }';
    const account = await accountOn(guideConfiguration.replace('jetstream: enabled', limits));
    expect((await account.check(false)).join()).toMatch(/max_payload: 8MB.*max_file: 1GB.*max_streams: 10/);
    const bus = await NatsBus.connect(server.options());
    opened.push(bus);
    expect(JSON.stringify(server.logger.lines)).toContain('max_payload: 8MB');
    const log = await openRegistryLogToWrite(bus, subjects);
    const entry = (position: number, bytes = 1) => ({
      subject: 'orrery.registry.a',
      position,
      data: Buffer.alloc(bytes),
    });
    await log.append(entry(1), 0);
    await expect(log.append(entry(2, 2e6), 1)).rejects.toMatchObject({ name: 'PayloadTooLargeError' });
    await log.append(entry(3), 1);
    expect(await log.lastPosition()).toBe(3);
  });

  it("names a stream that takes the cluster's subjects", async () => {
    const account = await accountOn();
    await server.createStream('audit', 'orrery.api.>');
    await expect(account.check(false)).rejects.toThrow('the stream audit takes');
  });
});

describe('the claim', () => {
  const [first, second] = [
    { id: '1', place: 'host:/a b' },
    { id: '2', place: 'host:/c' },
  ];

  it('goes to one of two clusters that start at once', async () => {
    const [one, other] = [await accountOn(), await connect()];
    const outcomes = await Promise.allSettled([one.claim(first), other.claim(second)]);
    expect(outcomes.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);
  });

  it("passes to a new cluster in the same directory, without the old one's log", async () => {
    const account = await accountOn();
    await account.claim(first);
    await server.createStream('orrery-registry-abcdefghijkl', 'orrery.registry.>');
    await account.claim({ ...first, id: '3' }, { isAlone: true });
    expect(await server.streams()).toEqual(['orrery_owner']);
  });

  it("keeps a cluster's events from all others, until it is deleted", async () => {
    const account = await accountOn();
    await account.claim(first);
    await server.createStream('orrery_events_shop', 'orrery.events.shop.>');
    await expect(account.claim({ ...first, id: '3' }, { isAlone: true })).rejects.toThrow('"host:/a b"');
    expect([await account.release(second), await account.release({ ...first, place: 'a copy' })]).toEqual([
      false,
      false,
    ]);
    await server.call('STREAM.DELETE.orrery_owner');
    expect(await account.claim(second)).toEqual(['this cluster inherits the events in orrery_events_shop']);
    await account.release(second);
    expect(await server.streams()).toEqual([]);
  });
});
