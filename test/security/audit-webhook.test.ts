import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { readKubeconfig } from '@orrery/client';
import { SystemClock, SystemTimers, virtualHost } from '@orrery/runtime';
import { MetricsRegistry } from '@orrery/service';
import { AuditBackends } from '../../apps/apiserver/src/audit/audit-backends.ts';
import { WebhookServer } from '../support/webhook-server.ts';

let server: WebhookServer;
beforeAll(async () => {
  server = await WebhookServer.start();
});
afterAll(() => server.stop());

const host = { ...virtualHost({ seed: 1 }), clock: new SystemClock(), timers: new SystemTimers() };

/** The webhook at `path` as users name it: in a kubeconfig. */
function access(path: string) {
  return readKubeconfig(`apiVersion: v1
kind: Config
current-context: audit
contexts: [{name: audit, context: {cluster: audit, user: server}}]
clusters:
- name: audit
  cluster:
    server: https://server:secret@127.0.0.1:${server.port}${path}
    certificate-authority-data: ${server.caBundle}
users: [{name: server, user: {token: open}}]
`);
}

it('sends events to the server of a kubeconfig, as one list', async () => {
  server.on('/events', () => ({ statusCode: 200, text: '' }));
  const metrics = new MetricsRegistry();
  const backends = new AuditBackends({ path: 'audit.log', webhook: access('/events') }, host, metrics);
  const event = { kind: 'Event', apiVersion: 'audit.k8s.io/v1', level: 'Metadata', auditID: 'ä' };
  backends.write(JSON.stringify(event));
  await backends.stop();
  expect(server.at('/events').map(({ review }) => review)).toEqual([
    { kind: 'EventList', apiVersion: 'audit.k8s.io/v1', metadata: {}, items: [{ level: 'Metadata', auditID: 'ä' }] },
  ]);
  expect(JSON.parse(Buffer.from((await host.disk.readFile('audit.log')) ?? []).toString())).toEqual(event);
  expect(metrics.text()).toContain('apiserver_audit_error_total{plugin="webhook"} 0');
});

it.each([
  ['the server has another name', '/events', { tlsServerName: 'audit.example' }, 'x509: '],
  ['the server refuses them', '/nothing', {}, /^Post "https:\/\/server:\*\*\*@.*\/nothing": the server answered 404/],
  [
    'its certificate is not trusted',
    '/events',
    { certificateAuthority: undefined },
    'x509: certificate signed by unknown authority',
  ],
])('counts events that are lost because %s, and says so', async (_cause, path, different, message) => {
  const metrics = new MetricsRegistry();
  const backends = new AuditBackends({ webhook: { ...access(path), ...different } }, host, metrics);
  backends.write('{}');
  await backends.stop();
  expect(metrics.text()).toContain('apiserver_audit_error_total{plugin="webhook"} 1');
  const { error } = host.logger.lines.at(-1)?.fields ?? {};
  expect((error as Error).message).toEqual(
    typeof message === 'string' ? expect.stringContaining(message) : expect.stringMatching(message),
  );
});
