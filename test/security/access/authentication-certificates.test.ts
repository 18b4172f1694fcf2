import 'reflect-metadata';
import { createPrivateKey, webcrypto } from 'node:crypto';
import { Agent, createServer, request, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { VirtualTime, virtualHost } from '@orrery/runtime';
import * as x509 from '@peculiar/x509';
import type { AuthenticationConfig } from '../../../apps/apiserver/src/authentication/authentication-config.ts';
import { presentedCertificate } from '../../../apps/apiserver/src/authentication/certificates/presented-certificate.driver.ts';
import {
  type Authentication,
  createAuthentication,
} from '../../../apps/apiserver/src/authentication/create-authentication.ts';

const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const dayMs = 86_400_000;

/** A certificate with its key, and who signed it. */
interface Issued {
  readonly certificate: x509.X509Certificate;
  readonly keys: webcrypto.CryptoKeyPair;
  readonly pem: string;
  readonly key: string;
}

/** `days`: how long it is valid from yesterday on. */
async function issue(
  subject: x509.JsonName,
  issuer?: Issued,
  { isAuthority = false, days = 100 } = {},
): Promise<Issued> {
  const keys = await webcrypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
  const certificate = await x509.X509CertificateGenerator.create(
    {
      subject,
      issuer: issuer?.certificate.subject ?? new x509.Name(subject).toString(),
      publicKey: keys.publicKey,
      signingKey: (issuer?.keys ?? keys).privateKey,
      signingAlgorithm: algorithm,
      serialNumber: Buffer.from(webcrypto.getRandomValues(new Uint8Array(8)))
        .toString('hex')
        .replace(/^./, '1'),
      notBefore: new Date(Date.now() - 2 * dayMs),
      notAfter: new Date(Date.now() + (days - 2) * dayMs),
      extensions: [new x509.BasicConstraintsExtension(isAuthority, undefined, true)],
    },
    webcrypto,
  );
  const der = Buffer.from(await webcrypto.subtle.exportKey('pkcs8', keys.privateKey));
  const key = createPrivateKey({ key: der, format: 'der', type: 'pkcs8' }).export({ format: 'pem', type: 'pkcs8' });
  return { certificate, keys, pem: `${certificate.toString('pem')}\n`, key: key.toString() };
}

/** Certificates as a real TLS server sees them, and what authentication makes of them. */
describe('client certificates', () => {
  let server: Server;
  let clients: Issued;
  let proxies: Issued;
  let authentication: Authentication;
  let time: VirtualTime;
  /** Opens a connection for each request, and resumes its TLS session. */
  const passing = new Agent();
  const keeping = new Agent({ keepAlive: true });

  const create = (config: AuthenticationConfig): void => {
    const objects = {
      serviceAccount: () => undefined,
      secret: () => undefined,
      pod: () => undefined,
      node: () => undefined,
    };
    const host = virtualHost({ seed: 1, time });
    const exchange = () => Promise.reject(new Error('nobody is to be asked'));
    authentication = createAuthentication(config, {
      host,
      objects,
      labelSecret: () => {},
      certificateClock: time,
      exchange,
    });
  };
  const trusted = (): AuthenticationConfig => ({
    clientCertificateAuthority: clients.pem,
    proxy: {
      certificateAuthority: proxies.pem,
      allowedNames: ['front-proxy'],
      usernameHeaders: ['X-Remote-User'],
      uidHeaders: ['X-Remote-Uid'],
      groupHeaders: ['X-Remote-Group'],
      extraHeaderPrefixes: ['X-Remote-Extra-'],
    },
    tokenFile: { path: 'tokens.csv', content: 'secret,robot,' },
  });

  beforeEach(async () => {
    clients = await issue([{ CN: ['clients'] }], undefined, { isAuthority: true });
    proxies = await issue([{ CN: ['proxies'] }], undefined, { isAuthority: true });
    const { pem, key } = await issue([{ CN: ['server'] }], clients);
    const options = { cert: pem, key, ca: clients.pem + proxies.pem, requestCert: true, rejectUnauthorized: false };
    server = createServer(options, async ({ socket, headers, rawHeaders, url = '' }, response) => {
      const pairs = rawHeaders.flatMap((name, at) =>
        at % 2 === 0 ? [[name.toLowerCase(), rawHeaders[at + 1] ?? ''] as const] : [],
      );
      const token = headers.authorization?.replace('Bearer ', '');
      const certificate = presentedCertificate(socket as TLSSocket);
      try {
        const evidence = {
          path: url,
          headers: () => pairs,
          ...(certificate && { certificate }),
          ...(token && { token }),
        };
        response.end(JSON.stringify(await authentication.requests.authenticate(evidence)));
      } catch (error) {
        response.end(JSON.stringify((error as Error).message));
      }
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    time = new VirtualTime(Date.now());
    create(trusted());
  });
  afterEach(async () => {
    passing.destroy();
    keeping.destroy();
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
  });

  const whoIs = (
    client?: Pick<Issued, 'pem' | 'key'>,
    headers: Record<string, string | string[]> = {},
    path = '/api',
    agent = passing,
  ): Promise<unknown> => {
    const { port } = server.address() as AddressInfo;
    const identity = client && { cert: client.pem, key: client.key };
    const options = { host: '127.0.0.1', port, path, agent, rejectUnauthorized: false, headers, ...identity };
    return new Promise((resolve, reject) => {
      const sent = request(options, async (response) =>
        resolve(JSON.parse(Buffer.concat(await response.toArray()).toString('utf8'))),
      );
      sent.on('error', reject);
      sent.end();
    });
  };

  it('name the user and the groups', async () => {
    const uid = { '1.3.6.1.4.1.57683.2': ['7'] };
    const jane = await issue([{ O: ['developers'] }, { O: ['testers'] }, { CN: ['jane'] }, uid], clients);
    expect(await whoIs(jane, { 'X-Remote-User': 'admin' })).toEqual({
      name: 'jane',
      uid: '7',
      groups: ['developers', 'testers', 'system:authenticated'],
      extra: { 'authentication.kubernetes.io/credential-id': [expect.stringMatching(/^X509SHA256=[0-9a-f]{64}$/)] },
    });
  });

  it('may come from an authority in between that the client sends along, also when it comes back', async () => {
    const between = await issue([{ CN: ['between'] }], clients, { isAuthority: true });
    const { pem, key } = await issue([{ CN: ['joe'] }], between);
    const joe = { pem: pem + between.pem, key };
    expect(await whoIs(joe)).toMatchObject({ name: 'joe' });
    expect(await whoIs(joe)).toMatchObject({ name: 'joe' });
  });

  it('that have expired or are of somebody else make nobody anonymous', async () => {
    const expired = await issue([{ CN: ['jane'] }], clients, { days: 1 });
    const stranger = await issue(
      [{ CN: ['jane'] }],
      await issue([{ CN: ['clients'] }], undefined, { isAuthority: true }),
    );
    expect(await whoIs(expired)).toBe('Unauthorized');
    expect(await whoIs(stranger)).toBe('Unauthorized');
    expect(await whoIs()).toEqual({ name: 'system:anonymous', groups: ['system:unauthenticated'] });
    expect(await whoIs(expired, { Authorization: 'Bearer secret' })).toMatchObject({ name: 'robot' });
    expect(await whoIs(undefined, { Authorization: 'Bearer wrong' })).toBe('Unauthorized');
  });

  it('let a proxy speak for users, if it is a known one', async () => {
    const [proxy, other] = [await issue([{ CN: ['front-proxy'] }], proxies), await issue([{ CN: ['other'] }], proxies)];
    const headers = {
      'X-Remote-User': 'jane',
      'X-Remote-Group': ['developers', 'testers'],
      'X-Remote-Extra-Acme.com%2Fproject': 'some',
    };
    expect(await whoIs(proxy, headers)).toEqual({
      name: 'jane',
      groups: ['developers', 'testers', 'system:authenticated'],
      extra: { 'acme.com/project': ['some'] },
    });
    expect(await whoIs(other, headers)).toBe('Unauthorized');
    expect(await whoIs(proxy)).toBe('Unauthorized');
    expect(await whoIs(undefined, headers)).toMatchObject({ name: 'system:anonymous' });
  });

  it('end while their connection is open, and with their authority', async () => {
    const short = await issue([{ CN: ['short'] }], clients, { days: 10 });
    expect(await whoIs(short, {}, '/api', keeping)).toMatchObject({ name: 'short' });
    await time.advance(9 * dayMs);
    expect(await whoIs(short, {}, '/api', keeping)).toBe('Unauthorized');
    const jane = await issue([{ CN: ['jane'] }], clients);
    expect(await whoIs(jane)).toMatchObject({ name: 'jane' });
    authentication.clientAuthorities?.replace(proxies.pem);
    expect(await whoIs(jane)).toBe('Unauthorized');
    expect(() => authentication.clientAuthorities?.replace('')).toThrow('does not contain any valid');
  });

  it('are all there is where anonymous requests are not allowed, but for some paths', async () => {
    create({ ...trusted(), configuration: { anonymous: { enabled: true, conditions: [{ path: '/livez' }] } } });
    expect(await whoIs(undefined, {}, '/livez')).toMatchObject({ name: 'system:anonymous' });
    expect(await whoIs()).toBe('Unauthorized');
    create({ ...trusted(), anonymous: false });
    expect(await whoIs(undefined, {}, '/livez')).toBe('Unauthorized');
  });

  it('of users cannot be taken for those of proxies by mistake', () => {
    const { proxy } = trusted();
    const open = proxy && { ...proxy, certificateAuthority: clients.pem, allowedNames: [] };
    expect(() => create({ ...trusted(), ...(open && { proxy: open }) })).toThrow(
      '--requestheader-client-ca-file and --client-ca-file contain overlapping certificates; --requestheader-allowed-names must be specified',
    );
  });
});
