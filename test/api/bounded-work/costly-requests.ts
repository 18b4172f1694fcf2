/** A request as it is sent. */
export interface Sent {
  readonly method: string;
  readonly path: string;
  readonly body?: string | Uint8Array;
  readonly contentType?: string;
  readonly accept?: string;
  readonly user?: string;
}

/** Requests that are costly in one way, at any size. */
export interface CostlyRequest {
  readonly title: string;
  /** About the largest size that the limits admit. */
  readonly sizeMax: number;
  /** The last one is the costly request; those before it must succeed. `name` is a new one. */
  requests(size: number, name: string): Sent[];
}

export const configMaps = '/api/v1/namespaces/default/configmaps';
const podTemplates = '/api/v1/namespaces/default/podtemplates';
const pods = '/api/v1/namespaces/default/pods';
const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const rbac = '/apis/rbac.authorization.k8s.io/v1/namespaces/default';
export const free = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true };

export const times = <T>(count: number, item: (index: number) => T): T[] =>
  Array.from({ length: count }, (_, i) => item(i));
const keys = (count: number, value: unknown = '') => Object.fromEntries(times(count, (i) => [`k${i}`, value]));
const nested = (depth: number, value: unknown): unknown => (depth === 0 ? value : { a: nested(depth - 1, value) });

export const post = (path: string, body: unknown): Sent => ({ method: 'POST', path, body: JSON.stringify(body) });
export const postYaml = (body: string): Sent => ({
  method: 'POST',
  path: `${configMaps}?dryRun=All`,
  body,
  contentType: 'application/yaml',
});

export function patch(form: 'json' | 'merge' | 'strategic-merge', path: string, body: unknown): Sent {
  const contentType = `application/${form}-patch+json`;
  return { method: 'PATCH', path: `${path}?dryRun=All`, body: JSON.stringify(body), contentType };
}

function apply(path: string, manager: string, body: unknown): Sent {
  const contentType = 'application/apply-patch+yaml';
  return { method: 'PATCH', path: `${path}?fieldManager=${manager}`, body: JSON.stringify(body), contentType };
}

/** The path of the one object that `custom` creates. */
export const customPath = (name: string) => `/apis/${name}.example.com/v1/things/x`;

function definition(name: string, spec: object, version: object = {}): Sent {
  const schema = { openAPIV3Schema: { type: 'object', properties: { spec } } };
  return post(definitions, {
    metadata: { name: `things.${name}.example.com` },
    spec: {
      group: `${name}.example.com`,
      scope: 'Cluster',
      names: { plural: 'things', kind: 'Thing' },
      versions: [{ name: 'v1', served: true, storage: true, schema, ...version }],
    },
  });
}

/** A CRD with this schema for `spec`, and an object of it. */
export function custom(name: string, schema: object, spec: unknown, version: object = {}): Sent[] {
  const object = { apiVersion: `${name}.example.com/v1`, kind: 'Thing', metadata: { name: 'x' }, spec };
  return [definition(name, schema, version), post(`/apis/${name}.example.com/v1/things`, object)];
}

const listOf = (items: object, more: object = {}) => ({ type: 'array', items, ...more });
const configMap = (name: string, data: object, metadata: object = {}) => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, ...metadata },
  data,
});
const container = (more: object) => ({ containers: [{ name: 'c', image: 'i', ...more }] });
const template = (name: string, more: object) => ({
  apiVersion: 'v1',
  kind: 'PodTemplate',
  metadata: { name },
  template: { spec: container(more) },
});
const variables = (count: number, prefix: string) => times(count, (i) => ({ name: `${prefix}${i}` }));
const ruled = (schema: object, rule: string) => ({ ...schema, 'x-kubernetes-validations': [{ rule }] });

function roleByUser(name: string, rule: object): Sent[] {
  const rules = [{ apiGroups: ['rbac.authorization.k8s.io'], resources: ['roles'], verbs: ['create'] }];
  return [
    post(`${rbac}/roles`, { metadata: { name }, rules }),
    post(`${rbac}/rolebindings`, {
      metadata: { name },
      roleRef: { kind: 'Role', name },
      subjects: [{ kind: 'User', name }],
    }),
    { ...post(`${rbac}/roles`, { metadata: { name: `${name}-wide` }, rules: [rule] }), user: name },
  ];
}

/** A ConfigMap with this many empty owner references, each of two bytes. */
function protobufOwners(count: number): Uint8Array {
  const varint = (n: number): number[] => (n < 128 ? [n] : [(n % 128) + 128, ...varint(n >> 7)]);
  const field = (number: number, bytes: Buffer) =>
    Buffer.concat([Buffer.from([number * 8 + 2, ...varint(bytes.length)]), bytes]);
  const type = Buffer.concat([field(1, Buffer.from('v1')), field(2, Buffer.from('ConfigMap'))]);
  const metadata = Buffer.alloc(2 * count, field(13, Buffer.alloc(0)));
  return Buffer.concat([Buffer.from('k8s\0'), field(1, type), field(2, field(1, metadata))]);
}

const shape = (title: string, sizeMax: number, requests: CostlyRequest['requests']): CostlyRequest => ({
  title,
  sizeMax,
  requests,
});

export const costlyRequests: readonly CostlyRequest[] = [
  shape('JSON: a ConfigMap of many keys', 60_000, (n, name) => [post(configMaps, configMap(name, keys(n)))]),
  shape('JSON: a free object of many keys', 240_000, (n, name) => custom(name, free, keys(n, 1))),
  shape('JSON: a deep and wide object', 60_000, (n, name) => [
    ...custom(name, free, nested(Math.min(900, Math.ceil(n / 4)), keys(n, 1))),
    patch('merge', customPath(name), { spec: nested(Math.min(900, Math.ceil(n / 4)), { last: 1 }) }),
  ]),
  shape('JSON: repeated keys below a long key', 100_000, (n, name) => [
    {
      ...post(configMaps, {}),
      body: `{"metadata":{"name":"${name}"},"${'x'.repeat(10 * n)}":[${times(n, () => '{"a":1,"a":1}')}]}`,
    },
  ]),
  shape('YAML: a long flow list', 1_450_000, (n, name) => [
    postYaml(`metadata: {name: ${name}}\nx: [${'1,'.repeat(n)}]`),
  ]),
  shape('YAML: a ConfigMap of many keys', 60_000, (n, name) => [
    postYaml(`metadata: {name: ${name}}\ndata:\n${times(n, (i) => `  k${i}: v\n`).join('')}`),
  ]),
  shape('YAML: a long block scalar', 50_000, (n, name) => [
    postYaml(`metadata: {name: ${name}}\ndata:\n  a: |\n${'    twenty bytes a line\n'.repeat(n)}`),
  ]),
  shape('YAML: a tag that only the library reads', 9_000, (n, name) => [
    postYaml(`metadata: {name: ${name}}\nx: !!seq [${'1,'.repeat(n)}]`),
  ]),
  shape('protobuf: many empty items', 120_000, (n) => [
    { method: 'POST', path: configMaps, body: protobufOwners(n), contentType: 'application/vnd.kubernetes.protobuf' },
  ]),
  shape('JSON patch: copies that double', 10_000, (n, name) => [
    ...custom(name, free, { a: 'b' }),
    patch(
      'json',
      customPath(name),
      times(Math.ceil(n / 100), (i) => ({ op: 'copy', from: '/spec', path: `/spec/c${i}` })),
    ),
  ]),
  shape('JSON patch: many operations on a large map', 10_000, (n, name) => [
    post(configMaps, configMap(name, keys(n))),
    patch(
      'json',
      `${configMaps}/${name}`,
      times(n, (i) => ({ op: 'add', path: `/data/new${i}`, value: '' })),
    ),
  ]),
  shape('strategic merge: long lists with an order', 15_000, (n, name) => [
    post(podTemplates, template(name, { env: variables(n, 'a') })),
    patch(
      'strategic-merge',
      `${podTemplates}/${name}`,
      template(name, {
        env: variables(n, 'b'),
        '$setElementOrder/env': [...variables(n, 'b'), ...variables(n, 'a').reverse()],
      }),
    ),
  ]),
  shape('apply: a long list of keyed items', 10_000, (n, name) => {
    const applied = (from: number) => template(name, { ports: times(n, (i) => ({ containerPort: from + n - i })) });
    return [apply(`${podTemplates}/${name}`, 'a', applied(0)), apply(`${podTemplates}/${name}`, 'a', applied(1))];
  }),
  shape('apply: many conflicts', 50_000, (n, name) => [
    apply(`${configMaps}/${name}`, 'a', configMap(name, keys(n))),
    apply(`${configMaps}/${name}`, 'b', configMap(name, keys(n, 'b'))),
  ]),
  shape('managed fields: many managers', 20_000, (n, name) => {
    const entry = { operation: 'Update', apiVersion: 'v1', fieldsType: 'FieldsV1' };
    const managedFields = times(n, (i) => ({
      ...entry,
      manager: `m${i}`,
      fieldsV1: { 'f:data': { [`f:m${i}`]: {} } },
    }));
    return [post(configMaps, configMap(name, keys(n), { managedFields }))];
  }),
  shape('validation: many empty containers', 240_000, (n, name) => [
    post(pods, { metadata: { name }, spec: { containers: times(n, () => ({})) } }),
  ]),
  shape('validation: an update with many errors', 100_000, (n, name) => [
    post(configMaps, configMap(name, {})),
    patch('merge', `${configMaps}/${name}`, { metadata: { finalizers: times(n, (i) => `!${i}`) } }),
  ]),
  shape('validation: many owners with one UID', 40_000, (n, name) => [
    post(
      configMaps,
      configMap(
        name,
        {},
        { ownerReferences: times(n, (i) => ({ apiVersion: 'v1', kind: 'K', name: `n${i}`, uid: 'u' })) },
      ),
    ),
  ]),
  shape('validation: many mounts and devices', 30_000, (n, name) => [
    post(
      podTemplates,
      template(name, {
        volumeMounts: times(n, (i) => ({ name: `m${i}`, mountPath: `/m${i}` })),
        volumeDevices: times(n, (i) => ({ name: `d${i}`, devicePath: `/d${i}` })),
      }),
    ),
  ]),
  shape('admission: many tolerations and a RuntimeClass', 20_000, (n, name) => {
    const tolerations = times(Math.ceil(n / 2), (i) => ({ key: 'k', value: `v${i}` }));
    return [
      post('/apis/node.k8s.io/v1/runtimeclasses', {
        metadata: { name },
        handler: 'h',
        scheduling: { tolerations: [{ key: 'k' }] },
      }),
      post(pods, { metadata: { name }, spec: { ...container({}), runtimeClassName: name, tolerations } }),
    ];
  }),
  shape('RBAC: a rule that multiplies', 3_000, (n, name) => {
    const names = times(Math.ceil(n / 10), (i) => `n${i}`);
    return roleByUser(name, { apiGroups: names, resources: names, verbs: names });
  }),
  shape('schema: a long enum and a long list', 50_000, (n, name) =>
    custom(
      name,
      listOf({ type: 'integer', enum: times(n, (i) => i) }),
      times(n, () => n - 1),
    ),
  ),
  shape('schema: many properties and many items', 20_000, (n, name) =>
    custom(
      name,
      listOf({ type: 'object', properties: keys(n, { type: 'string' }) }),
      times(n, () => ({})),
    ),
  ),
  shape('schema: a large default in many items', 20_000, (n, name) =>
    custom(
      name,
      listOf({ type: 'object', properties: { a: { ...free, default: keys(n) } } }),
      times(n, () => ({})),
    ),
  ),
  shape('schema: anyOf with many branches', 20_000, (n, name) =>
    custom(
      name,
      listOf({ type: 'integer', anyOf: times(n, (i) => ({ minimum: i })) }),
      times(n, () => n),
    ),
  ),
  shape('schema: a list with keys', 40_000, (n, name) => {
    const item = { type: 'object', required: ['k'], properties: { k: { type: 'integer' } } };
    const schema = listOf(item, { 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': ['k'] });
    return [
      ...custom(
        name,
        schema,
        times(n, (k) => ({ k })),
      ),
      patch('merge', customPath(name), { spec: times(n, (k) => ({ k: n - k })) }),
    ];
  }),
  shape('schema: a large pattern on a long string', 90_000, (n, name) =>
    custom(
      name,
      { type: 'string', pattern: '[ab]*a[ab]{999}$' },
      times(n, (i) => 'ab'[Math.floor(i * i * Math.SQRT2) % 2]).join(''),
    ),
  ),
  shape('CRD: many patterns', 20_000, (n, name) => [
    definition(name, {
      type: 'object',
      properties: Object.fromEntries(times(n, (i) => [`p${i}`, { type: 'string', pattern: `${name}${i}a{1000}` }])),
    }),
  ]),
  shape('CRD: many CEL rules', 20_000, (n, name) => [
    definition(name, { type: 'integer', 'x-kubernetes-validations': times(n, (i) => ({ rule: `self != ${i}` })) }),
  ]),
  shape('CEL: rules that use up the budget', 1_000, (n, name) => {
    const list = listOf({ type: 'integer' }, { maxItems: 300 });
    const rules = times(Math.ceil(n / 50), () => ({ rule: 'self.all(a, self.all(b, a + b >= 0))' }));
    return custom(
      name,
      { ...list, 'x-kubernetes-validations': rules },
      times(300, (i) => i),
    );
  }),
  shape('CEL: string functions on a long string', 900_000, (n, name) =>
    custom(
      name,
      ruled(
        { type: 'string', maxLength: 1_000_000 },
        "self.trim() != '' && self.lastIndexOf(self.substring(size(self) / 2) + 'b') < 0",
      ),
      `a${' '.repeat(n)}a`,
    ),
  ),
  shape('CEL: a pattern on a long string', 30_000, (n, name) =>
    custom(
      name,
      ruled({ type: 'string', maxLength: 30_000 }, "self.matches('[ab]*a[ab]{999}$')"),
      times(n, (i) => 'ab'[Math.floor(i * i * Math.SQRT2) % 2]).join(''),
    ),
  ),
  shape('table: a JSONPath that descends again and again', 900, (n, name) => [
    ...custom(name, free, nested(Math.min(n, 900), 1), {
      additionalPrinterColumns: [{ name: 'A', type: 'string', jsonPath: '..a..a..a' }],
    }),
    { method: 'GET', path: customPath(name), accept: 'application/json;as=Table;v=v1;g=meta.k8s.io' },
  ]),
  shape('response: a deep and wide object in YAML', 60_000, (n, name) => [
    ...custom(
      name,
      free,
      nested(
        Math.min(900, Math.ceil(n / 4)),
        times(n, () => 1),
      ),
    ),
    { method: 'GET', path: customPath(name), accept: 'application/yaml' },
  ]),
  shape('selector: many requirements', 100_000, (n) => [
    { method: 'GET', path: `${configMaps}?labelSelector=${times(n, (i) => `!k${i}`)}` },
  ]),
];
