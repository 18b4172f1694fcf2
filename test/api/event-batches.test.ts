import { buffer } from 'node:stream/consumers';
import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { ConfigMap, Event, Namespace } from '@orrery/api/objects';
import { openRegistryLog } from '@orrery/bus';
import { ApiEventRecorder, BusApiClient } from '@orrery/client';
import { apiv1, registryv1 } from '@orrery/proto';
import { startCluster, type TestCluster } from '@orrery/testing';

const audit = { policy: { rules: [{ level: 'Metadata' as const, namespaces: ['audited'] }] }, path: 'audit.log' };
const reasons = ['First', 'Second', 'Third', 'Fourth'];
let cluster: TestCluster;
let connection: Awaited<ReturnType<TestCluster['connect']>>;

beforeAll(async () => {
  cluster = await startCluster({ services: ['storage', 'apiserver'], settings: { apiserver: { audit } } });
  connection = await cluster.connect('reporter');
});
afterAll(() => cluster.close());

function eventRequests(): number {
  const counts = cluster.metrics('apiserver-1').matchAll(/^apiserver_request_total\{verb="POST".*"events".* (\d+)$/gm);
  return [...counts].reduce((sum, [, count]) => sum + Number(count), 0);
}

/** Records one Event for each reason, each about another version of an object in a new namespace. */
async function record(namespace: string, user = 'system:admin', burstMax = 100) {
  const { bus, subjects, host } = connection;
  await cluster.api.create(Namespace, { metadata: { name: namespace } });
  const recorder = new ApiEventRecorder(new BusApiClient(bus, subjects, user, host), host, {
    component: 'reporter',
    burstMax,
  });
  const before = eventRequests();
  for (const [index, reason] of reasons.entries()) {
    const object = { kind: 'ConfigMap', namespace, name: 'settings', resourceVersion: String(index + 1) };
    recorder.eventFor(object, 'Normal', reason, 'done');
  }
  await cluster.settle(recorder.flush());
  const { items } = await cluster.api.list(Event, { namespace });
  return { items, stored: items.map(({ reason }) => reason), requests: eventRequests() - before };
}

describe('new Events that are recorded together', () => {
  let endFault: (() => Promise<unknown>) | undefined;
  afterEach(async () => {
    await endFault?.();
    endFault = undefined;
  });

  it('take one request, and each has its own revision and cause', async () => {
    const { items, stored, requests } = await record('plain');
    expect({ stored, requests }).toEqual({ stored: reasons, requests: 1 });
    const log = await openRegistryLog(connection.bus, connection.subjects);
    const entries = await Promise.all(items.map(({ metadata }) => log.entryAt(Number(metadata.resourceVersion))));
    const causes = entries.map((entry) => entry && registryv1.Event.decode(entry.data).cause);
    expect(causes).toMatchObject([1, 2, 3, 4].map((subject) => ({ controller: 'reporter', subject })));
    expect(new Set(items.map(({ metadata }) => JSON.stringify(metadata.managedFields))).size).toBe(1);
  });

  it('also share a request when the rate limit delays them', async () => {
    expect(await record('limited', 'system:admin', 1)).toMatchObject({ stored: reasons, requests: 2 });
  });

  it('are not stored for a user without the permission', async () => {
    expect(await record('forbidden', 'nobody')).toMatchObject({ stored: [], requests: 4 });
  });

  it('pass admission one by one', async () => {
    const apiVersion = 'admissionregistration.k8s.io/v1';
    const rule = { apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['events'] };
    const expression = "object.metadata.namespace != 'admitted' || object.reason != 'Third'";
    const metadata = { name: 'no-third' };
    await cluster.apply([
      {
        apiVersion,
        kind: 'ValidatingAdmissionPolicy',
        metadata,
        spec: { matchConstraints: { resourceRules: [rule] }, validations: [{ expression }] },
      },
      {
        apiVersion,
        kind: 'ValidatingAdmissionPolicyBinding',
        metadata,
        spec: { policyName: metadata.name, validationActions: ['Deny'] },
      },
    ]);
    expect((await record('admitted')).stored).toEqual(['First', 'Second', 'Fourth']);
  });

  it('each get an audit event where the policy has a rule for them', async () => {
    expect(await record('audited')).toMatchObject({ stored: reasons, requests: 4 });
    const text = Buffer.from((await cluster.disk('apiserver-1').readFile(audit.path)) ?? []).toString();
    expect(text.match(/"stage":"ResponseComplete".*"verb":"create".*"resource":"events"/g)).toHaveLength(4);
  });

  it.each([
    ['user', { user: 'system:admin' }],
    ['service', { service: 'apiserver' }],
  ])('are each struck by a fault that is aimed at a %s', async (namespace, aim) => {
    const fault = await cluster.chaos.inject({
      kind: 'api-error',
      resource: 'events',
      verb: 'create',
      count: 3,
      ...aim,
    });
    endFault = () => fault.end();
    expect((await record(namespace)).stored).toEqual(['Fourth']);
  });
});

it('a batch beside any other request is ignored', async () => {
  const { bus, subjects } = connection;
  const body = (name: string) => Buffer.from(JSON.stringify({ metadata: { name } }));
  const path = '/api/v1/namespaces/default/configmaps';
  const request = { method: 'POST', path, body: body('first'), batch: { items: [{ body: body('second') }] } };
  const data = apiv1.Request.encode(apiv1.Request.fromPartial(request)).finish();
  await cluster.settle(buffer(bus.requestMany(subjects.api('system:admin'), data)));
  const { items } = await cluster.api.list(ConfigMap, { namespace: 'default' });
  expect(items.map(({ metadata }) => metadata.name)).toEqual(['first']);
});
