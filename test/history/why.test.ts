/** @needs kubectl */
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { APIService, ConfigMap, Pod, Service } from '@orrery/api/objects';
import { HttpApiClient, readKubeconfig } from '@orrery/client';
import { type Why, type WhyStep, why } from '@orrery/history';
import { SystemTimers } from '@orrery/runtime';
import type { TestCluster } from '@orrery/testing';
import { MetricsApiServer } from '../controllers/metrics-api-server.ts';
import { HttpsCluster } from '../support/https-cluster.ts';
import { repository, run, succeeded } from '../support/orrery-command.ts';

let server: HttpsCluster;
let cluster: TestCluster;

beforeAll(async () => {
  server = await HttpsCluster.start({ services: undefined, time: 'virtual', nodes: 2 });
  cluster = server.cluster;
});
afterAll(() => server.stop());

const kubectl = (args: string, manifest?: object) => server.kubectlOk(args, manifest && JSON.stringify(manifest));

function apply(name: string, replicas: number, spec: object = {}, cpu = '10m'): Promise<string> {
  const containers = [{ name: 'web', image: 'web:1', resources: { requests: { cpu } } }];
  const template = { metadata: { labels: { app: name } }, spec: { containers, ...spec } };
  const fields = { replicas, selector: { matchLabels: { app: name } }, template };
  return kubectl('apply -f -', { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name }, spec: fields });
}

/** The running pods of an app, once there are `count` that `matches`. */
async function running(app: string, count: number, matches = (_: Pod) => true): Promise<Pod[]> {
  const isMeant = (pod: Pod) =>
    pod.metadata.labels?.app === app &&
    pod.status.phase === 'Running' &&
    !pod.metadata.deletionTimestamp &&
    matches(pod);
  return (await cluster.waitForAll(Pod, (all) => all.filter(isMeant).length === count, { timeout: '20m' })).filter(
    isMeant,
  );
}

const gone = (pod: Pod | undefined) =>
  cluster.waitForAll(Pod, (all) => all.every(({ metadata }) => metadata.uid !== pod?.metadata.uid));

async function whyPod(pod: Pod | undefined, ...field: string[]): Promise<Why> {
  const file = join(server.folder, 'recording');
  await cluster.saveRecording(file);
  const args = ['why', `pod/${pod?.metadata.name}`, ...field, '--file', file, '--json'];
  return JSON.parse(succeeded(await run(process.execPath, [join(repository, 'apps/orrery/bin/orrery.js'), ...args])));
}

/** `kubectl patch Deployment`, `replicaset-controller create Pod`. */
function lines(steps: readonly WhyStep[]): string[] {
  return steps.map(({ cause, kind }) => {
    const who = cause?.controller || cause?.userAgent.split('/')[0] || cause?.user;
    return `${who} ${cause?.verb} ${kind}${cause?.subresource ? `/${cause.subresource}` : ''}`;
  });
}

describe('orrery why leads from a pod back to the kubectl request', () => {
  it('for a rollout', async () => {
    await apply('rolled', 3);
    const [old] = await running('rolled', 3);
    await kubectl('set image deployment/rolled web=web:2');
    const pods = await running('rolled', 3, ({ spec }) => spec.containers[0]?.image === 'web:2');
    await gone(old);
    for (const pod of [pods.at(-1), old]) {
      const { steps, origin } = await whyPod(pod);
      expect(origin).toBe('user');
      expect(lines(steps)[0]).toBe('kubectl patch Deployment');
      expect(steps[0]?.fields).toContainEqual({
        path: 'spec.template.spec.containers[web].image',
        before: 'web:1',
        after: 'web:2',
      });
      expect(lines(steps)).toContain(`replicaset-controller ${pod === old ? 'delete' : 'create'} Pod`);
    }
    expect(lines((await whyPod(pods[0], 'spec.nodeName')).steps).at(-1)).toBe('default-scheduler create Pod/binding');
  });

  it('for a cascading delete [long]', async () => {
    await apply('doomed', 1);
    const [pod] = await running('doomed', 1);
    await kubectl('delete deployment doomed --wait=false');
    await gone(pod);
    const { steps } = await whyPod(pod);
    expect(lines(steps).slice(0, 3)).toEqual([
      'kubectl delete Deployment',
      'garbage-collector-controller delete ReplicaSet',
      'garbage-collector-controller delete Pod',
    ]);
    expect(steps.at(-1)).toMatchObject({ type: 'DELETED', cause: { controller: 'kubelet' } });
  });

  it('for an HPA scale-up [long]', async () => {
    const metrics = await serveMetrics();
    try {
      await apply('hello', 1);
      const [first] = await running('hello', 1);
      metrics.measurements = { pods: [first?.metadata.name ?? ''], cpu: '5m', memory: '0', others: {} };
      await kubectl('autoscale deployment hello --max=2 --cpu-percent=50');
      await cluster.time.advance(60_000);
      metrics.measurements = { ...metrics.measurements, cpu: '10m' };
      const [second] = await running('hello', 1, ({ metadata }) => metadata.uid !== first?.metadata.uid);
      const { steps } = await whyPod(second);
      expect(lines(steps)[0]).toBe('kubectl create HorizontalPodAutoscaler');
      expect(steps.find(({ cause }) => cause?.subresource === 'scale')).toMatchObject({
        cause: { controller: 'horizontal-pod-autoscaler-controller', delayedBy: 'timer' },
        fields: expect.arrayContaining([{ path: 'spec.replicas', before: 1, after: 2 }]),
      });
    } finally {
      await kubectl('delete hpa/hello apiservice/v1beta1.metrics.k8s.io --wait=false');
      await metrics.stop();
    }
  });

  it('for a preemption [long]', async () => {
    const onFirstNode = { nodeSelector: { 'kubernetes.io/hostname': 'node-1' } };
    await kubectl('create priorityclass urgent --value=1000');
    await apply('victim', 1, onFirstNode, '5');
    const [victim] = await running('victim', 1);
    await apply('urgent', 1, { ...onFirstNode, priorityClassName: 'urgent' }, '5');
    await running('urgent', 1);
    await gone(victim);
    const { steps } = await whyPod(victim);
    expect(steps[0]?.name).toBe('urgent');
    expect(lines(steps).slice(0, 4)).toEqual([
      'kubectl create Deployment',
      'deployment-controller create ReplicaSet',
      'replicaset-controller create Pod',
      'default-scheduler delete Pod',
    ]);
  });

  it('for a node loss [long]', async () => {
    await kubectl('cordon node-1');
    await apply('stranded', 1);
    const [lost] = await running('stranded', 1);
    await kubectl('uncordon node-1');
    // So that the kubelet's last write is to its Lease.
    await cluster.time.advance('30s');
    await cluster.crash('kubelet-node-2');
    const [replacement] = await running('stranded', 1, ({ spec }) => spec.nodeName === 'node-1');
    for (const pod of [lost, replacement]) {
      const { steps } = await whyPod(pod);
      expect(steps[0]).toMatchObject({
        kind: 'Deployment',
        name: 'stranded',
        cause: { userAgent: expect.stringMatching(/^kubectl/) },
      });
      expect(lines(steps)).toContain('taint-eviction-controller delete Pod');
      const story = steps.flatMap(({ triggeredBy }) => triggeredBy);
      expect(story[0]).toMatchObject({ kind: 'Lease', name: 'node-2', cause: { user: 'system:node:node-2' } });
      expect(JSON.stringify(story.flatMap(({ fields }) => fields))).toContain('node.kubernetes.io/unreachable');
    }
    await cluster.start('kubelet-node-2');
    await cluster.time.advance('10s');
  });
});

describe('why', () => {
  const ref = (name: string) => ({ group: '', resource: 'configmaps', namespace: 'default', name });

  it('follows an operator that is not ours by the events that it was sent', async () => {
    const api = new HttpApiClient(readKubeconfig(server.kubeconfig), new SystemTimers());
    const watching = new AbortController();
    const { resourceVersion } = (await api.list(ConfigMap)).metadata;
    const events = (await api.watch(ConfigMap, { resourceVersion, signal: watching.signal }))[Symbol.asyncIterator]();
    await kubectl('create configmap wish');
    await kubectl('create configmap unrelated');
    const { name, uid } = (await events.next()).value.object.metadata;
    await events.next();
    const ownerReferences = [{ apiVersion: 'v1', kind: 'ConfigMap', name, uid }];
    await api.create(ConfigMap, { metadata: { namespace: 'default', name: 'granted', ownerReferences } });
    watching.abort();
    api.close();
    const { steps } = await why(await cluster.recording(), ref('granted'));
    expect(steps.map(({ name, cause }) => [name, cause?.inferred])).toEqual([
      ['wish', false],
      ['granted', true],
    ]);
  });

  it('finds the last write of a field, and says where there is none', async () => {
    await kubectl('create configmap settings --from-literal=a=1 --from-literal=b=1');
    await kubectl('patch configmap settings -p {"data":{"a":"2"}}');
    await kubectl('label configmap settings x=y');
    const history = await cluster.recording();
    const last = async (field: string) => (await why(history, ref('settings'), { field })).steps.at(-1);
    expect(await last('data.a')).toMatchObject({ fields: [{ path: 'data.a', before: '1', after: '2' }] });
    expect(await last('data.b')).toMatchObject({ type: 'ADDED' });
    await expect(last('data.c')).rejects.toThrow('configmaps default/settings never had the field data.c');
    await expect(why(history, ref('nothing'))).rejects.toThrow('configmaps default/nothing is not in the recording');
  });
});

async function serveMetrics(): Promise<MetricsApiServer> {
  const { api, certificates } = cluster;
  const metrics = await MetricsApiServer.start('metrics.default.svc', certificates.frontProxyAuthority.certificate);
  const place = { namespace: 'default', name: 'metrics' };
  await api.create(Service, { metadata: place, spec: { type: 'ExternalName', externalName: 'localhost' } });
  const name = 'v1beta1.metrics.k8s.io';
  const server = { service: { ...place, port: metrics.port }, caBundle: metrics.caBundle };
  const spec = {
    group: 'metrics.k8s.io',
    version: 'v1beta1',
    groupPriorityMinimum: 100,
    versionPriority: 100,
    ...server,
  };
  await api.create(APIService, { metadata: { name }, spec });
  await cluster.waitFor(
    APIService,
    { namespace: '', name },
    (found) => found?.status?.conditions?.[0]?.status === 'True',
  );
  return metrics;
}
