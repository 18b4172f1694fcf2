import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, it } from '@jest/globals';
import { checkedVersions } from './checked-versions.ts';
import { checkVersion } from './version-check.ts';

const object = (apiVersion: string, kind: string, key: string, rest: object = {}) => {
  const [name, namespace] = key.split(' in ');
  return { apiVersion, kind, metadata: { name, namespace }, ...rest };
};
const crd = (spec: object = {}, rule = 'self.size < 10') => {
  const openAPIV3Schema = {
    type: 'object',
    properties: { size: { type: 'integer' } },
    'x-kubernetes-validations': [{ rule }],
  };
  const versions = ['v1', 'v2'].map((name) => ({
    name,
    served: true,
    storage: name === 'v2',
    deprecated: name === 'v1',
    schema: { openAPIV3Schema },
  }));
  return object('apiextensions.k8s.io/v1', 'CustomResourceDefinition', 'disks.example.com', {
    spec: { group: 'example.com', scope: 'Namespaced', names: { kind: 'Disk', plural: 'disks' }, versions, ...spec },
  });
};
const disk = (version: string, rest: object) => object(`example.com/${version}`, 'Disk', 'a', rest);
const pod = (key: string, spec: object) =>
  object('v1', 'Pod', key, { spec: { containers: [{ name: 'a', image: 'a' }], ...spec } });
const like = expect.stringMatching;

async function check(...objects: ReturnType<typeof object>[]): Promise<string[]> {
  const results = await checkVersion(objects, { kubernetesVersion: '1.36' });
  return results.map((findings) => findings.map(({ verdict, message }) => `${verdict}: ${message}`).join('; '));
}

it('checks custom resources against the CRDs of the input, in any order', async () => {
  expect(
    await check(
      disk('v2', { size: 11 }),
      crd(),
      disk('v2', { size: 1, colour: 'red' }),
      disk('v1', { size: 1 }),
      disk('v3', {}),
    ),
  ).toEqual([
    like(/^rejected: .*self.size < 10/),
    '',
    'dropped: unknown field "colour"',
    like(/^deprecated: example.com\/v1 Disk is deprecated/),
    'rejected: its CRD does not serve example.com/v3',
  ]);
});

it('warns of a null that only server-side apply rejects', async () => {
  expect(await check(crd({}, 'true'), disk('v2', { size: null }))).toEqual([
    '',
    like(/^warning: server-side apply rejects size: [^;]*"null"$/),
  ]);
});

it.each([crd({}, 'self.missing'), crd({ versions: 7 })])('rejects the objects of a rejected CRD', async (broken) => {
  expect(await check(broken, disk('v2', {}))).toEqual([like(/^rejected: /), 'rejected: its CRD is not accepted']);
});

it.each([
  [{ type: 'object', properties: { empty: null } }, /^rejected: .*items.properties\[empty\].type: Required value/],
  [{ type: 'string', allOf: 7 }, /^rejected: .*list.items.allOf: Invalid value: 7: must be a list/],
  [{ type: 'string', colour: 'red' }, /^$/],
])('decodes the items %j of a CRD as a schema', async (items, expected) => {
  const schema = { openAPIV3Schema: { type: 'object', properties: { list: { type: 'array', items } } } };
  expect(await check(crd({ versions: [{ name: 'v1', served: true, storage: true, schema }] }))).toEqual([
    like(expected),
  ]);
});

it('calls no webhook of the input', async () => {
  let connections = 0;
  const server = createServer((socket) => {
    connections += 1;
    socket.destroy();
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const clientConfig = { url: `https://127.0.0.1:${(server.address() as AddressInfo).port}/` };
  const rules = [{ apiGroups: ['*'], apiVersions: ['*'], resources: ['*'], operations: ['*'] }];
  const webhooks = [
    { name: 'all.example.com', clientConfig, rules, sideEffects: 'None', admissionReviewVersions: ['v1'] },
  ];
  const results = await check(
    object('admissionregistration.k8s.io/v1', 'ValidatingWebhookConfiguration', 'all', { webhooks }),
    crd({ conversion: { strategy: 'Webhook', webhook: { clientConfig, conversionReviewVersions: ['v1'] } } }),
    disk('v1', { size: 1 }),
  ).finally(() => server.close());
  expect([results, connections]).toEqual([['', '', like(/^deprecated: /)], 0]);
});

it("needs nothing else of the target cluster, but enforces the input's Pod Security labels", async () => {
  const metadata = { name: 'strict', labels: { 'pod-security.kubernetes.io/enforce': 'baseline' } };
  const references = { serviceAccountName: 'app', priorityClassName: 'high', runtimeClassName: 'gvisor' };
  expect(
    await check(
      pod('a in new', references),
      object('v1', 'Namespace', 'default'),
      pod('a in strict', { hostPID: true }),
      object('v1', 'Namespace', '', { metadata }),
    ),
  ).toEqual(['', '', like(/^rejected: .*violates PodSecurity/), '']);
});

it('rejects what cannot be sent', async () => {
  const large = object('v1', 'ConfigMap', 'a', { data: { a: 'x'.repeat(10 * 2 ** 20) } });
  expect(
    await check(
      pod('a in ../x?y', {}),
      large,
      object('app/v1', 'Deployment', 'a'),
      object('certificates.k8s.io/v1beta1', 'ClusterTrustBundle', 'a'),
    ),
  ).toEqual([
    like(/^rejected: its namespace is not accepted/),
    like(/^rejected: .*too large/),
    'rejected: app/v1 Deployment is not served; use apps/v1 Deployment',
    like(/without --runtime-config certificates.k8s.io\/v1beta1=true and --feature-gates ClusterTrustBundle=true$/),
  ]);
});

it('warns of a repeated key that only server-side apply rejects', async () => {
  const env = [{ name: 'MODE' }, { name: 'MODE' }];
  expect(await check(pod('a', { containers: [{ name: 'a', image: 'a', env }] }))).toEqual([
    like(
      /warning: server-side apply rejects spec.containers\[name="a"\].env: duplicate entries for key \[name="MODE"\]$/,
    ),
  ]);
});

it("names each field and value that cannot be decoded, but no Secret's value", async () => {
  const containers = [{ name: 'a' }, { resources: { limits: { cpu: 1, memory: '1GB' } }, args: 'run' }];
  expect(
    await check(
      pod('a', { containers }),
      object('v1', 'Secret', 'a', { stringData: { pin: 4711 } }),
      crd(),
      disk('v2', { metadata: { name: 'a', labels: { 'example.com/fast': true } } }),
    ),
  ).toEqual([
    'rejected: spec.containers[1].resources.limits.memory: Invalid value: "1GB": must be a quantity, such as 500m, 1G or 1Gi; ' +
      'rejected: spec.containers[1].args: Invalid value: "run": must be a list',
    'rejected: stringData.pin: Invalid value: must be a string: put it in quotes',
    '',
    'rejected: metadata.labels[example.com/fast]: Invalid value: true: must be a string: put it in quotes',
  ]);
});

it('tells a misspelled built-in group from the group of a CRD', async () => {
  const types = [
    'storage.k8s.oi/v1 StorageClass',
    'batch.k8s.io/v1 Job',
    'batch.volcano.sh/v1 Job',
    'networking.x-k8s.io/v1 Ingress',
  ];
  const objects = types
    .map((type) => type.split(' '))
    .map(([apiVersion = '', kind = '']) => object(apiVersion, kind, 'a'));
  expect(await check(...objects)).toEqual([
    like(/^rejected: .*use storage.k8s.io\/v1 StorageClass$/),
    like(/^rejected: .*use batch\/v1 Job$/),
    like(/^skipped/),
    like(/^skipped/),
  ]);
});

it('reads lists and ranges of versions', () => {
  expect(checkedVersions('v1.37,..1.34,1.34.2..1.35.x')).toEqual(['1.33', '1.34', '1.35', '1.37']);
  expect(() => checkedVersions('1.36..1.34')).toThrow('write 1.34..1.36');
  expect(() => checkedVersions('')).toThrow('unknown Kubernetes version ""');
});
