import { afterEach, describe, expect, it } from '@jest/globals';
import { ConfigMap, Deployment, type ObjectKey, Pod } from '@orrery/api/objects';
import { openRegistryLog } from '@orrery/bus';
import { HttpApiClient, readKubeconfig, withCause } from '@orrery/client';
import { done, type ReconcileContext, Reconciler, requeueAfter } from '@orrery/controller';
import { registryv1 } from '@orrery/proto';
import { SystemTimers } from '@orrery/runtime';
import { startCluster, type TestCluster } from '@orrery/testing';
import { deployment } from '../support/deployment.fixture.ts';
import { HttpsCluster } from '../support/https-cluster.ts';

const keyOf = (name: string) => ({ namespace: 'default', name });
let cluster: TestCluster;
let stop: () => Promise<void>;
afterEach(() => stop());

async function start(): Promise<void> {
  cluster = await startCluster();
  stop = () => cluster.close();
}

/** The changes in the registry log, up to the newest write. */
async function logged(): Promise<registryv1.Event[]> {
  const last = Number((await cluster.settle(cluster.api.list(ConfigMap))).metadata.resourceVersion);
  const { bus, subjects } = await cluster.connect('log');
  const log = await openRegistryLog(bus, subjects);
  const events: registryv1.Event[] = [];
  for await (const { data, position } of log.follow({ after: 0, signal: new AbortController().signal })) {
    events.push(registryv1.Event.decode(data));
    if (position >= last) break;
  }
  return events.filter(({ type }) => type !== registryv1.Event_Type.TYPE_UNSPECIFIED);
}

async function causeOf(name: string): Promise<registryv1.Cause | undefined> {
  return (await logged()).findLast((event) => event.name === name)?.cause;
}

describe('the cause of a write', () => {
  it('is in every entry of the log, and names controller, run and triggers', async () => {
    await start();
    await cluster.api.create(Deployment, deployment('web', 2));
    await cluster.waitFor(Deployment, keyOf('web'), (found) => found?.status.readyReplicas === 2);
    const events = await logged();
    expect(events.filter(({ cause }) => !cause?.user)).toEqual([]);
    const first = (resource: string) => events.find((event) => event.resource === resource);
    const [set, pod] = [first('replicasets'), first('pods')];
    expect(set?.cause).toMatchObject({
      controller: 'deployment-controller',
      triggers: [first('deployments')?.revision],
    });
    expect(pod?.cause).toMatchObject({
      user: 'system:serviceaccount:kube-system:replicaset-controller',
      verb: 'create',
      controller: 'replicaset-controller',
      reconcileId: expect.stringMatching(/^[0-9a-f-]{36}$/),
      triggers: [set?.revision],
      subject: set?.revision,
    });
    const [created, bound, started] = events.filter(({ uid }) => uid === pod?.uid);
    expect(bound?.cause).toMatchObject({
      controller: 'default-scheduler',
      reconcileId: expect.stringMatching(/^[0-9a-f-]{36}$/),
      subresource: 'binding',
      triggers: [created?.revision],
    });
    expect(started?.cause).toMatchObject({
      controller: 'kubelet',
      reconcileId: expect.stringMatching(/^[0-9a-f-]{36}$/),
      user: 'system:node:node-1',
      triggers: [bound?.revision],
    });
  });

  it('survives a log that storage has to write again', async () => {
    await start();
    await cluster.api.create(Deployment, deployment('web', 1));
    await cluster.waitForAll(Pod, ([pod]) => pod?.status.phase === 'Running');
    const before = await logged();
    await cluster.crashBroker({ lostEntriesMax: 1_000_000 });
    await cluster.startBroker();
    await cluster.time.advance(5_000);
    expect((await logged()).slice(0, before.length).map(({ cause }) => cause)).toEqual(
      before.map(({ cause }) => cause),
    );
  });

  it('passes through timers and retries', async () => {
    @Reconciler({ for: ConfigMap, name: 'patient' })
    class Patient {
      private runs = 0;

      async reconcile({ name }: ObjectKey, { api }: ReconcileContext) {
        if (name !== 'order') return done();
        this.runs += 1;
        if (this.runs === 1) return requeueAfter(60_000);
        await api.create(ConfigMap, { metadata: keyOf(`run-${this.runs}`) });
        if (this.runs === 2) throw new Error('once more');
        return done();
      }
    }
    await start();
    await cluster.run(() => new Patient());
    const triggers = [
      Number((await cluster.api.create(ConfigMap, { metadata: keyOf('order') })).metadata.resourceVersion),
    ];
    await cluster.waitFor(ConfigMap, keyOf('run-3'), Boolean);
    expect(await causeOf('run-2')).toMatchObject({ controller: 'patient', delayedBy: 'timer', triggers });
    expect(await causeOf('run-3')).toMatchObject({ controller: 'patient', delayedBy: 'retry', triggers });
  });

  it('is declared or inferred over HTTPS, and never inferred for kubectl [needs kubectl]', async () => {
    const server = await HttpsCluster.start();
    cluster = server.cluster;
    const api = new HttpApiClient(readKubeconfig(server.kubeconfig), new SystemTimers());
    const watching = new AbortController();
    stop = async () => {
      watching.abort();
      api.close();
      await server.stop();
    };
    await api.create(ConfigMap, { metadata: keyOf('unprompted') });
    expect(await causeOf('unprompted')).toMatchObject({ controller: '', triggers: [], inferred: false });

    const { resourceVersion } = (await api.list(ConfigMap)).metadata;
    const events = (await api.watch(ConfigMap, { resourceVersion, signal: watching.signal }))[Symbol.asyncIterator]();
    await server.kubectlOk('create configmap wish');
    const wish = Number((await events.next()).value.object.metadata.resourceVersion);
    await api.create(ConfigMap, { metadata: keyOf('reaction') });
    await withCause(api, { controller: 'my operator', triggers: [3] }).create(ConfigMap, {
      metadata: keyOf('declared'),
    });
    await server.kubectlOk('get --raw /api/v1/configmaps?watch=true&timeoutSeconds=1');
    await server.kubectlOk('delete configmap wish');

    expect(await causeOf('reaction')).toMatchObject({ controller: '', triggers: [wish], inferred: true });
    expect(await causeOf('declared')).toMatchObject({ controller: 'my operator', triggers: [3], inferred: false });
    expect(await causeOf('wish')).toMatchObject({
      verb: 'delete',
      userAgent: expect.stringMatching(/^kubectl/),
      triggers: [],
    });
  });
});
