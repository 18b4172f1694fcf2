import { once } from 'node:events';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { afterEach, expect, it } from '@jest/globals';
import { Node } from '@orrery/api/objects';
import { PROTOCOL_VERSION } from '@orrery/bus';
import { CertificateAuthority } from '@orrery/certificates';
import type { ClusterAccess } from '@orrery/client';
import { SystemTimers } from '@orrery/runtime';
import { withApi } from './cluster-discovery.ts';
import { UnavailableError } from './join-error.ts';
import { clockSkewOf, skewWarnings } from './skew-warnings.driver.ts';

const day = 86_400_000;
let listener: Server | undefined;
afterEach(() => void listener?.close());

async function serverAheadBy(offset: number) {
  const clock = { now: () => Date.now() + offset, monotonic: () => 0 };
  const ca = await CertificateAuthority.create('ca', clock);
  const { certificate: cert, key } = await ca.issue({ commonName: 'api', names: ['127.0.0.1'] });
  listener = createServer({ cert, key }, (_, response) =>
    response.setHeader('date', new Date(clock.now()).toUTCString()).end(),
  );
  await once(listener.listen(0, '127.0.0.1'), 'listening');
  return {
    server: `https://127.0.0.1:${(listener.address() as AddressInfo).port}`,
    certificateAuthority: ca.keyPair.certificate,
  };
}

const request = (access: ClusterAccess) =>
  withApi(access, new SystemTimers(), (api) => api.list(Node), { attemptsMax: 1 });

it('a closed port is named, and worth another attempt', async () => {
  const access = await serverAheadBy(0);
  listener?.close();
  await expect(request(access)).rejects.toThrow(`firewalls allow TCP port ${new URL(access.server).port}`);
  await expect(request(access)).rejects.toThrow(UnavailableError);
});

it.each([
  [3 * day, 'is not yet valid'],
  [-5000 * day, 'has expired'],
])('with a skew of %d ms the certificate %s', async (offset, problem) => {
  await expect(request(await serverAheadBy(offset))).rejects.toThrow(`${problem} by this host's clock; synchronize`);
});

it.each([
  [0, /^$/],
  [90_000, /clock is \d\d s behind the cluster's; synchronize/],
  [-90_000, /clock is \d\d s ahead of the cluster's; synchronize/],
])('a skew of %d ms gets the warning %s', async (offset, warning) => {
  const { server, certificateAuthority } = await serverAheadBy(offset);
  expect(skewWarnings(await clockSkewOf(server, certificateAuthority)).join()).toMatch(warning);
});

it('only an incompatible protocol version gets a warning', () => {
  expect(skewWarnings(0, PROTOCOL_VERSION + 1)).toEqual([]);
  expect(skewWarnings(0, PROTOCOL_VERSION + 2).join()).toContain("install the servers' release");
});
