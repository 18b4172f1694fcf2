import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { ResourceQuota } from '@orrery/api';
import { startCluster, type TestCluster } from '@orrery/testing';

const mergePatch = { contentType: 'application/merge-patch+json' };
const strategicPatch = { contentType: 'application/strategic-merge-patch+json' };
const container = { name: 'c', image: 'i' };

let cluster: TestCluster;
let namespaces = 0;
beforeAll(async () => {
  cluster = await startCluster({
    nodes: 0,
    services: ['storage', 'apiserver', 'controller-manager'],
    settings: {
      apiserver: {
        admission: {
          enable: [
            'AlwaysPullImages',
            'DenyServiceExternalIPs',
            'EventRateLimit',
            'ExtendedResourceToleration',
            'LimitPodHardAntiAffinityTopology',
            'NamespaceAutoProvision',
            'NamespaceExists',
            'PodNodeSelector',
            'PodTolerationRestriction',
          ],
          configuration: {
            EventRateLimit: {
              limits: [
                { type: 'Namespace', qps: 1, burst: 2 },
                { type: 'SourceAndObject', qps: 1, burst: 1 },
              ],
            },
            PodNodeSelector: { clusterDefaultNodeSelector: 'disk=ssd', limited: 'disk=ssd,zone=a' },
            PodSecurity: {
              defaults: { enforce: 'baseline' },
              exemptions: { usernames: ['trusted'], namespaces: ['exempt'], runtimeClasses: ['sandboxed'] },
            },
            PodTolerationRestriction: {
              default: [{ key: 'cluster', operator: 'Exists' }],
              whitelist: [{ operator: 'Exists' }],
            },
            ResourceQuota: {
              limitedResources: [
                { resource: 'persistentvolumeclaims', matchContains: ['requests.storage'] },
                {
                  resource: 'pods',
                  matchScopes: [{ scopeName: 'PriorityClass', operator: 'In', values: ['system-node-critical'] }],
                },
              ],
            },
          },
        },
      },
    },
  });
});
afterAll(() => cluster.close());

/** The path of a new namespace. */
async function newNamespace(name = `test-${++namespaces}`, annotations: object = {}): Promise<string> {
  await cluster.raw.post('/api/v1/namespaces', { metadata: { name, annotations } });
  return `/api/v1/namespaces/${name}`;
}

const createPod = (namespace: string, spec: object = {}, name = 'p', user = 'system:admin') =>
  cluster.raw.post(`${namespace}/pods`, { metadata: { name }, spec: { containers: [container], ...spec } }, { user });

describe('PodSecurity', () => {
  const hostNetwork = { hostNetwork: true };

  it('has the policy of the cluster where a namespace has none', async () => {
    const { status, body } = await createPod(await newNamespace(), hostNetwork);
    expect([status, body.message]).toEqual([
      403,
      'pods "p" is forbidden: violates PodSecurity "baseline:latest": host namespaces (hostNetwork=true)',
    ]);
  });

  it('lets those pass who are exempt', async () => {
    const namespace = await newNamespace();
    await cluster.raw.post('/apis/rbac.authorization.k8s.io/v1/clusterrolebindings', {
      metadata: { name: 'trusted' },
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'cluster-admin' },
      subjects: [{ apiGroup: 'rbac.authorization.k8s.io', kind: 'User', name: 'trusted' }],
    });
    expect((await createPod(namespace, hostNetwork, 'p', 'trusted')).status).toBe(201);
    expect((await createPod(await newNamespace('exempt'), hostNetwork)).status).toBe(201);
    const runtimeClass = { metadata: { name: 'sandboxed' }, handler: 'sandboxed' };
    await cluster.raw.post('/apis/node.k8s.io/v1/runtimeclasses', runtimeClass);
    expect((await createPod(namespace, { ...hostNetwork, runtimeClassName: 'sandboxed' }, 'q')).status).toBe(201);
  });

  it('says that the policy of an exempt namespace counts for nothing', async () => {
    const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
    await newNamespace('exempt');
    const { warnings } = await cluster.raw.request(
      'PATCH',
      '/api/v1/namespaces/exempt',
      { metadata: { labels } },
      mergePatch,
    );
    expect(warnings).toEqual([
      'namespace "exempt" is exempt from Pod Security, and the policy (enforce=restricted:latest) will be ignored',
    ]);
  });
});

describe('ResourceQuota', () => {
  const claim = {
    metadata: { name: 'c' },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
  };

  it('lets nobody use what is limited without a quota for it', async () => {
    const namespace = await newNamespace();
    const path = `${namespace}/persistentvolumeclaims`;
    expect((await cluster.raw.post(path, claim)).body.message).toBe(
      'persistentvolumeclaims "c" is forbidden: insufficient quota to consume: requests.storage',
    );
    const hard = { 'requests.storage': '5Gi' };
    await cluster.raw.post(`${namespace}/resourcequotas`, { metadata: { name: 'q' }, spec: { hard } });
    const key = { namespace: namespace.split('/').at(-1) ?? '', name: 'q' };
    await cluster.waitFor(ResourceQuota, key, (quota) => quota?.status?.used !== undefined);
    expect((await cluster.raw.post(path, claim)).status).toBe(201);
  });

  it('lets no pod into a limited scope without a quota for it', async () => {
    const { body } = await createPod(await newNamespace(), { priorityClassName: 'system-node-critical' });
    expect(body.message).toBe('insufficient quota to match these scopes: [{PriorityClass In [system-node-critical]}]');
  });
});

describe('EventRateLimit', () => {
  it('takes a burst of events and refuses the rest, until time has passed', async () => {
    const namespace = await newNamespace();
    const report = (name: string, about: string) =>
      cluster.raw.post(`${namespace}/events`, {
        metadata: { name },
        involvedObject: { kind: 'Pod', name: about, namespace: namespace.split('/').at(-1) },
        source: { component: 'test' },
      });
    expect((await report('a', 'one')).status).toBe(201);
    const repeated = await report('b', 'one');
    expect(repeated.status).toBe(429);
    expect(repeated.body.message).toContain('Too many requests: limit reached on type SourceAndObject for key testPod');
    const third = await report('c', 'two');
    expect([third.status, third.body.message]).toEqual([
      429,
      `Too many requests: limit reached on type Namespace for key ${namespace.split('/').at(-1)}`,
    ]);
    await cluster.time.advance('3s');
    expect((await report('d', 'two')).status).toBe(201);
    const { status } = await cluster.raw.post(`${await newNamespace()}/events`, { metadata: { name: 'of-nothing' } });
    expect(status).toBe(422);
  });
});

describe('pods', () => {
  it('select the nodes that the cluster names, and no others than their namespace may', async () => {
    expect((await createPod(await newNamespace())).body.spec.nodeSelector).toEqual({ disk: 'ssd' });
    const limited = await newNamespace('limited');
    expect((await createPod(limited, { nodeSelector: { zone: 'a' } })).status).toBe(201);
    expect((await createPod(limited, { nodeSelector: { zone: 'b' } }, 'q')).body.message).toContain(
      'pod node label selector labels conflict with its namespace whitelist',
    );
    const annotations = { 'scheduler.alpha.kubernetes.io/node-selector': 'disk' };
    expect((await createPod(await newNamespace('wrong', annotations))).body.message).toBe('invalid selector: [disk]');
  });

  it('tolerate what the cluster has them tolerate, and nodes short of memory if they have asked for some', async () => {
    const resources = { requests: { memory: '1Mi', 'example.com/device': '1' }, limits: { 'example.com/device': '1' } };
    const { body } = await createPod(await newNamespace(), { containers: [{ ...container, resources }] });
    const keys = body.spec.tolerations.map(({ key }: { key: string }) => key);
    expect(keys).toEqual(
      expect.arrayContaining(['cluster', 'node.kubernetes.io/memory-pressure', 'example.com/device']),
    );
  });

  it('keep others off their node only', async () => {
    const term = { topologyKey: 'topology.kubernetes.io/zone', labelSelector: {} };
    const podAntiAffinity = { requiredDuringSchedulingIgnoredDuringExecution: [term] };
    expect((await createPod(await newNamespace(), { affinity: { podAntiAffinity } })).body.message).toContain(
      'has TopologyKey topology.kubernetes.io/zone but only key kubernetes.io/hostname is allowed',
    );
  });

  it('pull their images anew, and may be changed otherwise', async () => {
    const namespace = await newNamespace();
    const { body } = await createPod(namespace, { containers: [{ ...container, imagePullPolicy: 'Never' }] });
    expect(body.spec.containers[0].imagePullPolicy).toBe('Always');
    const label = { metadata: { labels: { a: 'b' } } };
    expect((await cluster.raw.request('PATCH', `${namespace}/pods/p`, label, mergePatch)).status).toBe(200);
    const image = { spec: { containers: [{ name: 'c', image: 'other' }] } };
    expect((await cluster.raw.request('PATCH', `${namespace}/pods/p`, image, strategicPatch)).status).toBe(200);
  });

  it('without containers are invalid, not a failure', async () => {
    const namespace = await newNamespace();
    for (const body of [{ metadata: { name: 'p' } }, { metadata: { name: 'p' }, spec: {} }]) {
      expect((await cluster.raw.post(`${namespace}/pods`, body)).status).toBe(422);
    }
  });
});

it('makes the namespace that something is created in', async () => {
  const path = '/api/v1/namespaces/on-demand';
  const configMap = { metadata: { name: 'c' } };
  expect((await cluster.raw.post(`${path}/configmaps?dryRun=All`, configMap)).status).toBe(404);
  expect((await cluster.raw.post(`${path}/configmaps`, configMap)).status).toBe(201);
  expect((await cluster.raw.get(path)).body).toMatchObject({
    metadata: { uid: expect.any(String), labels: { 'kubernetes.io/metadata.name': 'on-demand' } },
    spec: { finalizers: ['kubernetes'] },
    status: { phase: 'Active' },
  });
  expect((await createPod(path)).status).toBe(201);
});

it('keeps Services from taking addresses that are not theirs', async () => {
  const namespace = await newNamespace();
  const spec = { ports: [{ port: 80 }], externalIPs: ['203.0.113.1'] };
  expect((await cluster.raw.post(`${namespace}/services`, { metadata: { name: 's' }, spec })).body.message).toBe(
    'services "s" is forbidden: Use of external IPs is denied by admission control',
  );
});

it('does not start with a plugin that has not been told enough', async () => {
  const admission = { enable: ['EventRateLimit'] };
  const starting = startCluster({
    nodes: 0,
    services: ['storage', 'apiserver'],
    settings: { apiserver: { admission } },
  });
  await expect(starting).rejects.toThrow(
    `couldn't init admission plugin "EventRateLimit": limits: Invalid value: null: must not be empty`,
  );
});
