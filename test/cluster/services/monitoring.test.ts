import { once } from 'node:events';
import { request } from 'node:https';
import { connect } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { ClusterRoleBinding, ServiceAccount } from '@orrery/api/objects';
import { CertificateAuthority, type KeyPair } from '@orrery/certificates';
import { MetricsRegistry, Monitoring, type MonitoringConfig } from '@orrery/service';
import { freePort, startCluster, type TestCluster } from '@orrery/testing';
import { metricValues } from './metric-values.ts';

let cluster: TestCluster;
let authority: CertificateAuthority;
let server: KeyPair;
let ports: { scheduler: number; manager: number };

beforeAll(async () => {
  authority = await CertificateAuthority.create('kubernetes');
  server = await authority.issue({ commonName: 'kube-monitoring', names: ['127.0.0.1'] });
  ports = { scheduler: await freePort(), manager: await freePort() };
  cluster = await startCluster({
    time: 'real',
    nodes: 0,
    settings: {
      scheduler: { monitoring: on(ports.scheduler) },
      'controller-manager': { monitoring: on(ports.manager) },
    },
  });
});
afterAll(() => cluster.close());

function on(port: number): MonitoringConfig {
  return { bindAddress: '127.0.0.1', port, ...server, clientCertificateAuthority: authority.keyPair.certificate };
}

interface Client {
  readonly token?: string;
  readonly certificate?: KeyPair;
  readonly method?: string;
}

function ask(port: number, path: string, { token, certificate, method = 'GET' }: Client = {}) {
  return new Promise<{ status: number | undefined; text: string }>((resolve, reject) => {
    const sent = request(
      {
        host: '127.0.0.1',
        port,
        path,
        method,
        agent: false,
        ca: authority.keyPair.certificate,
        ...(certificate && { cert: certificate.certificate, key: certificate.key }),
        headers: token === undefined ? {} : { authorization: `Bearer ${token}` },
      },
      async (response) => {
        const text = Buffer.concat(await response.toArray()).toString('utf8');
        resolve({ status: response.statusCode, text });
      },
    );
    sent.on('error', reject);
    sent.end();
  });
}

async function certificateOf(port: number): Promise<string | undefined> {
  const socket = connect({ host: '127.0.0.1', port, ca: authority.keyPair.certificate });
  await once(socket, 'secureConnect');
  const subject = socket.getPeerX509Certificate()?.subject;
  socket.destroy();
  return subject;
}

const user = (commonName: string, ...organizations: string[]) => authority.issue({ commonName, organizations });

describe.each(['scheduler', 'manager'] as const)('the port of the %s', (service) => {
  it('tells everybody about its health', async () => {
    for (const path of ['/healthz', '/livez', '/readyz']) {
      expect(await ask(ports[service], path)).toEqual({ status: 200, text: 'ok' });
    }
  });

  it('shows metrics and configuration to the administrator, and no profile', async () => {
    const certificate = await user('kubernetes-admin', 'system:masters');
    const { status, text } = await ask(ports[service], '/metrics', { certificate });
    const lease = service === 'scheduler' ? 'kube-scheduler' : 'kube-controller-manager';
    expect([status, metricValues(text).get(`leader_election_master_status{name="${lease}"}`)]).toEqual([200, 1]);
    const configuration = await ask(ports[service], '/configz', { certificate });
    expect(configuration.text).toMatch(/^\{"kube\w+\.config\.k8s\.io":\{/);
    expect(configuration.text).not.toContain('PRIVATE KEY');
    await ask(ports[service], '/readyz', { certificate });
    const health = metricValues((await ask(ports[service], '/metrics/slis', { certificate })).text);
    expect(health.get('kubernetes_healthcheck{name="ping",type="readyz"}')).toBe(1);
    expect((await ask(ports[service], '/debug/pprof/profile', { certificate })).status).toBe(404);
    expect((await ask(ports[service], '/metrics', { certificate, method: 'POST' })).status).toBe(405);
  });

  it('shows them to no client that is unknown or has no right', async () => {
    const metrics = async (client?: Client) => (await ask(ports[service], '/metrics', client)).status;
    const stranger = await CertificateAuthority.create('kubernetes');
    const forged = await stranger.issue({ commonName: 'kubernetes-admin', organizations: ['system:masters'] });
    expect(await metrics()).toBe(403);
    expect(await metrics({ token: 'wrong' })).toBe(401);
    expect(await metrics({ certificate: await user('jane') })).toBe(403);
    expect(await metrics({ certificate: forged })).toBe(403);
    expect((await ask(ports[service], '/readyz/ping')).status).toBe(403);
  });
});

it('a service account reads the metrics once its role says so', async () => {
  const account = { namespace: 'default', name: 'prometheus' };
  await cluster.api.create(ServiceAccount, { metadata: account });
  const path = '/api/v1/namespaces/default/serviceaccounts/prometheus/token';
  const { token } = (await cluster.raw.post(path, { spec: {} })).body.status;
  expect((await ask(ports.manager, '/metrics', { token })).status).toBe(403);
  await cluster.api.create(ClusterRoleBinding, {
    metadata: { name: 'prometheus' },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'system:monitoring' },
    subjects: [{ kind: 'ServiceAccount', ...account }],
  });
  // The other service has not asked about the account yet.
  expect((await ask(ports.scheduler, '/metrics', { token })).status).toBe(200);
});

it('a port has the new certificate from then on', async () => {
  const { host, api } = await cluster.connect('watched');
  const service = {
    metrics: new MetricsRegistry(),
    check: { checkName: 'x', health: () => undefined },
    configuration: {},
    api,
  };
  const port = await freePort();
  const monitoring = new Monitoring(on(port), service, host);
  await monitoring.start();
  const before = await certificateOf(port);
  const renewed = await authority.issue({ commonName: 'renewed', names: ['127.0.0.1'] });
  monitoring.renewCertificates({ ...on(port), ...renewed });
  expect([before, await certificateOf(port)]).toEqual(['CN=kube-monitoring', 'CN=renewed']);
  await monitoring.stop();
  await monitoring.stop();
});

it('a service whose port is taken says so and works without', async () => {
  const second = await startCluster({
    time: 'real',
    nodes: 0,
    settings: { scheduler: { monitoring: on(ports.scheduler) } },
  });
  const { fields } = second.log.lines.find(({ message }) => message === 'metrics are not served') ?? {};
  expect(fields).toMatchObject({ unit: 'scheduler-1', port: ports.scheduler, problem: 'the port is taken' });
  expect(second.metrics('scheduler-1')).toContain('scheduler_pending_pods{queue="active"} 0');
  await second.close();
  expect((await ask(ports.scheduler, '/readyz')).status).toBe(200);
});
