import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { connect } from 'node:tls';
import { expect, it } from '@jest/globals';
import { CertificateAuthority } from '@orrery/certificates';
import { SystemTimers } from '@orrery/runtime';
import { HttpsServer } from './https-server.driver.ts';

it("serves the endpoint's port with the current certificate, and names its main port while that one is taken", async () => {
  const ca = await CertificateAuthority.create('ca');
  const { certificate: clientCertificateAuthority } = ca.keyPair;
  const keys = async (commonName: string) => ({ ...(await ca.issue({ commonName })), clientCertificateAuthority });
  const bindAddress = '127.0.0.1';
  const other = createServer().listen(0, bindAddress);
  await once(other, 'listening');
  const { port } = other.address() as AddressInfo;
  const config = { bindAddress, port: 0, endpoint: { port, bindAddress }, ...(await keys('old')) };
  const create = () => new HttpsServer(config, () => Promise.reject(new Error('no request')), new SystemTimers());
  const [blocked, server] = [create(), create()];
  try {
    await blocked.start();
    expect(blocked.endpointPort).toBe(blocked.port);

    await once(other.close(), 'close');
    await server.start();
    server.useCertificates(await keys('renewed'));
    const client = connect({ host: bindAddress, port: server.endpointPort, rejectUnauthorized: false });
    await once(client, 'secureConnect');
    expect([server.endpointPort, client.getPeerCertificate().subject.CN]).toEqual([port, 'renewed']);
    client.destroy();
  } finally {
    other.close();
    await Promise.all([blocked.stop(), server.stop()]);
  }
});
