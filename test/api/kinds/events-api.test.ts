import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { startCluster, type TestCluster } from '@orrery/testing';
import { ResourceRequests } from '../../support/resource-requests.ts';
import { type ReadObject, TestNamespace } from '../../support/test-namespace.ts';

describe('the APIs of events', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startCluster({ services: ['storage', 'apiserver'] });
  });
  afterAll(() => cluster.close());

  const namespaceOf = (name: string) => TestNamespace.create(cluster, name, { serviceAccount: false });
  const requestsTo = (path: string) => new ResourceRequests(cluster, path);
  const namesIn = (list: ReadObject): string[] => list.items.map(({ metadata }: ReadObject) => metadata.name);
  const oldEvent = (namespace: string, name: string, labels: object) => ({
    metadata: { name, labels },
    message: 'Copied 3 tables',
    reason: 'BackedUp',
    type: 'Normal',
    count: 1,
    involvedObject: { namespace },
  });
  const newEvent = (namespace: string, name: string, labels: object = {}) => ({
    metadata: { name, labels },
    eventTime: '2025-03-04T02:00:00.000000Z',
    note: `Finished ${name}`,
    action: 'Copy',
    reason: 'BackedUp',
    type: 'Normal',
    reportingController: 'archiver',
    reportingInstance: 'archiver-0',
    regarding: { namespace },
  });

  it('let a core Event change its message and gain a series', async () => {
    const namespace = await namespaceOf('event-lifecycle');
    const events = requestsTo(namespace.path('events'));
    const everywhere = requestsTo('/api/v1/events');
    const label = 'labelSelector=nightly=true';
    const name = 'backup';
    await events.create(oldEvent(namespace.name, name, { nightly: 'true' }));
    expect(namesIn(await everywhere.list(label))).toEqual([name]);

    await events.strategicPatch(name, { message: 'Copied 14 tables' });
    const patched = await events.get(name);
    expect(patched.message).toBe('Copied 14 tables');
    const lastObservedTime = '2026-01-01T00:00:00.000000Z';
    const updated = await events.update(name, (event) => {
      event.series = { count: 17, lastObservedTime };
    });
    expect(updated.series).toEqual({ count: 17, lastObservedTime });
    expect((await events.get(name)).series).toEqual(updated.series);
    await events.delete(name);
    expect(namesIn(await everywhere.list(label))).toEqual([]);
  });

  it('remove the core Events that a label selects', async () => {
    const namespace = await namespaceOf('event-collection');
    const events = requestsTo(namespace.path('events'));
    const label = 'labelSelector=weekly=true';
    const names = ['backup-1', 'backup-2', 'backup-3'];
    for (const name of names) await events.create(oldEvent(namespace.name, name, { weekly: 'true' }));
    expect(namesIn(await events.list(label))).toEqual(names);
    await events.deleteCollection(label);
    expect(namesIn(await events.list(label))).toEqual([]);
  });

  it('find an events.k8s.io Event by its reporter in both groups, and let its series grow', async () => {
    const namespace = await namespaceOf('new-event');
    const events = requestsTo(namespace.path('events.k8s.io/v1/events'));
    const coreEvents = requestsTo(namespace.path('events'));
    const everywhere = requestsTo('/apis/events.k8s.io/v1/events');
    const name = 'backup';
    await events.create(newEvent(namespace.name, name));
    expect(namesIn(await everywhere.list())).toContain(name);
    expect(namesIn(await events.list())).toEqual([name]);
    expect(namesIn(await coreEvents.list('fieldSelector=source=archiver'))).toEqual([name]);
    expect(namesIn(await events.list('fieldSelector=reportingController=archiver'))).toEqual([name]);
    expect((await events.get(name)).note).toBe('Finished backup');

    const first = { count: 2, lastObservedTime: '2025-03-04T02:30:00.000000Z' };
    await events.strategicPatch(name, { series: first });
    expect((await events.get(name)).series).toEqual(first);
    const second = { count: 17, lastObservedTime: '2025-03-04T02:30:00.000000Z' };
    await events.update(name, (event) => {
      event.series = second;
    });
    expect((await events.get(name)).series).toEqual(second);

    await events.delete(name);
    expect(namesIn(await everywhere.list())).not.toContain(name);
    expect(namesIn(await events.list())).toEqual([]);
  });

  it('remove the events.k8s.io Events that a label selects', async () => {
    const namespace = await namespaceOf('new-event-collection');
    const events = requestsTo(namespace.path('events.k8s.io/v1/events'));
    const label = 'labelSelector=weekly=true';
    const names = ['backup-1', 'backup-2', 'backup-3'];
    for (const name of names) await events.create(newEvent(namespace.name, name, { weekly: 'true' }));
    expect(namesIn(await events.list(label))).toEqual(names);
    await events.deleteCollection(label);
    expect(namesIn(await events.list(label))).toEqual([]);
  });
});
