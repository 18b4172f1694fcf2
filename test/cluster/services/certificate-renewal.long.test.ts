/** @needs nats-server, linux */
import { X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer, request, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, type TLSSocket } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { CertificateAuthority } from '@orrery/certificates';
import { readKubeconfig } from '@orrery/client';
import { FileDisk, MemoryLogger, systemHost, systemProcesses, VirtualTime, virtualHost } from '@orrery/runtime';
import type { ClusterCertificates } from '@orrery/service';
import { freePort } from '@orrery/testing';
import { CertificateKeeper } from '../../../libs/cluster/src/certificates/certificate-keeper.ts';
import { clusterLayout } from '../../../libs/cluster/src/cluster-plan/cluster-layout.ts';
import { apiServerNames, etcdServerNames, planCluster } from '../../../libs/cluster/src/cluster-plan/cluster-plan.ts';
import { ClusterLauncher } from '../../../libs/cluster/src/launcher/cluster-launcher.ts';
import { ProcessRecords } from '../../../libs/cluster/src/process-records/process-records.driver.ts';
import { securedWithBroker } from '../../support/broker-handshake.ts';
import { eventually } from '../../support/eventually.ts';

const day = 86_400_000;

/** Services in real time with real connections; only whoever looks after their certificates lives for years. */
describe('the certificates of a cluster that runs for three years [ordered]', () => {
  const folder = mkdtempSync(join(tmpdir(), 'orrery-certificates-'));
  const time = new VirtualTime(Date.now());
  let keeper: CertificateKeeper;
  let launcher: ClusterLauncher;
  let watcher: Server;
  let ports: { api: number; etcd: number; broker: number };
  /** When the certificate expires with which the API server came to the node `watcher`. */
  let clientExpiry = 0;

  beforeAll(async () => {
    ports = { api: await freePort(), etcd: await freePort(), broker: 0 };
    const layout = clusterLayout(folder);
    const shape = { containers: 'simulated', nodes: ['node-1'], storageReplicas: 1, apiPort: ports.api } as const;
    const planWith = (certificates: ClusterCertificates) =>
      planCluster({ ...shape, etcdPort: ports.etcd }, layout, certificates).filter(({ service }) =>
        ['storage', 'apiserver', 'container-runtime', 'kubelet'].includes(service),
      );
    const names = {
      apiserver: apiServerNames(),
      nodes: { 'node-1': ['127.0.0.1'] },
      etcd: etcdServerNames,
      broker: ['127.0.0.1'],
    };
    keeper = new CertificateKeeper({
      disk: new FileDisk(folder),
      host: virtualHost({ seed: 1, time }),
      names: () => names,
      apiPort: ports.api,
    });
    const certificates = await keeper.ensure();
    const logger = new MemoryLogger();
    launcher = new ClusterLauncher({
      plans: planWith(certificates),
      layout,
      bus: 'nats',
      brokerCertificates: certificates.broker,
      processes: false,
      host: systemHost({ dataFolder: folder, logger }),
      childProcesses: systemProcesses,
      records: new ProcessRecords(new FileDisk(folder)),
      processId: process.pid,
      serviceCommand: () => ({ program: 'false', args: [] }),
    });
    await launcher.start();
    keeper.start((renewed) => launcher.renewCertificates(planWith(renewed), renewed.broker));
    const started = logger.lines.find(({ message }) => message === 'nats-server started');
    ports.broker = Number(String(started?.fields.address).split(':').at(-1));
    watcher = await startWatcher(certificates);
  });
  afterAll(async () => {
    keeper.stop();
    watcher.close();
    await launcher.stop();
    rmSync(folder, { recursive: true });
  });

  /** A node that only looks who comes. */
  const startWatcher = async ({ authority }: ClusterCertificates): Promise<Server> => {
    const pair = await CertificateAuthority.load(authority).issue({ commonName: 'x', names: ['127.0.0.1'] });
    const trust = { ca: authority.certificate, requestCert: true, rejectUnauthorized: true };
    const server = createServer({ cert: pair.certificate, key: pair.key, ...trust }, ({ socket }, response) => {
      clientExpiry = (socket as TLSSocket).getPeerX509Certificate()?.validToDate.getTime() ?? 0;
      response.end('ok');
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const { port } = server.address() as AddressInfo;
    const status = {
      addresses: [{ type: 'InternalIP', address: '127.0.0.1' }],
      daemonEndpoints: { kubeletEndpoint: { Port: port } },
    };
    await ask('POST', '/api/v1/nodes', { metadata: { name: 'watcher' } });
    await ask('PATCH', '/api/v1/nodes/watcher/status', { status });
    return server;
  };

  /** As kubectl asks with the kubeconfig that lies in the data folder now. */
  const ask = (method: string, path: string, body?: object): Promise<{ status: number; text: string }> => {
    const { certificateAuthority: ca, clientCertificate: cert, clientKey: key } = kubeconfig();
    const options = { host: '127.0.0.1', port: ports.api, method, path, agent: false as const, ca, cert, key };
    const headers = { 'content-type': method === 'PATCH' ? 'application/merge-patch+json' : 'application/json' };
    return new Promise((resolve, reject) => {
      request({ ...options, headers }, async (response) => {
        const text = Buffer.concat(await response.toArray()).toString('utf8');
        resolve({ status: response.statusCode ?? 0, text });
      })
        .on('error', reject)
        .end(body && JSON.stringify(body));
    });
  };
  const brokersFile = (name: string) => readFileSync(join(folder, 'nats', name), 'utf8');
  const brokerExpiry = async (): Promise<number> => {
    const client = brokersFile('client.pem');
    const socket = await securedWithBroker(ports.broker, { ca: brokersFile('ca.pem'), cert: client, key: client });
    const expiry = socket.getPeerX509Certificate()?.validToDate.getTime() ?? 0;
    socket.destroy();
    return expiry;
  };
  const kubeconfig = () => readKubeconfig(readFileSync(join(folder, 'kubeconfig'), 'utf8'));

  it('are renewed in time, and nothing is refused', async () => {
    const expiries = new Set<number>();
    for (const start = time.now(); time.now() <= start + 3 * 365 * day; await time.advance(60 * day)) {
      const { text } = await ask('GET', '/api/v1/nodes/node-1');
      const kubeletPort = JSON.parse(text).status.daemonEndpoints.kubeletEndpoint.Port as number;
      expect(await ask('GET', '/api/v1/nodes/node-1/proxy/healthz')).toEqual({ status: 200, text: 'ok' });
      expect(await ask('GET', '/api/v1/nodes/watcher/proxy/healthz')).toEqual({ status: 200, text: 'ok' });
      const { clientCertificate = '', certificateAuthority = '' } = kubeconfig();
      const etcd = (name: string) => readFileSync(join(folder, 'etcd', name), 'utf8');
      const current = [
        new X509Certificate(clientCertificate).validToDate.getTime(),
        clientExpiry,
        await serverExpiry(ports.api, { ca: certificateAuthority }),
        await serverExpiry(kubeletPort, { ca: certificateAuthority }),
        await serverExpiry(ports.etcd, { ca: etcd('ca.crt'), cert: etcd('client.crt'), key: etcd('client.key') }),
        new X509Certificate(brokersFile('client.pem')).validToDate.getTime(),
        await brokerExpiry(),
      ];
      expect(Math.min(...current)).toBeGreaterThan(time.now() + 60 * day);
      for (const expiry of current) expiries.add(expiry);
    }
    // The first ones, and new ones every eight months.
    expect(expiries.size).toBeLessThanOrEqual(7 * 5);
  });

  it('let services find a broker again that was killed', async () => {
    await launcher.unit('nats').kill();
    await eventually('the API writes again', async () => {
      const { status } = await ask('POST', '/api/v1/namespaces', { metadata: { name: 'later' } });
      return status === 201 || status === 409;
    });
  });
});

/** When the certificate of a server on loopback expires. Rejects where it does not hold. */
function serverExpiry(port: number, trust: { ca: string; cert?: string; key?: string }): Promise<number> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host: '127.0.0.1', port, ...trust }, () => {
      resolve(socket.getPeerX509Certificate()?.validToDate.getTime() ?? 0);
      socket.destroy();
    });
    socket.once('error', reject);
  });
}
