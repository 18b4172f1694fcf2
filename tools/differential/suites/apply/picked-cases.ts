import type { Stage } from './stage.ts';

const bodies = [
  '',
  'null',
  '[]',
  '{}',
  '"text"',
  '[1]',
  '[null]',
  '{"data":',
  'data: {a: b}',
  '{"data":{"a":"1","a":"2"}}',
  '{"op":"remove","path":"/data"}',
  '[{"op":"add","op":"remove","path":"/data"}]',
];
const yamlFields = [
  'data: {a: yes}',
  'data: {on: a, 1: b, 1.5: c}',
  'data: {a: 010}',
  'data: {a: 1e3}',
  'data: {a: 2020-01-01, b: ~, c: !!str 1}',
  'data:\n  a: x\n  a: z',
  'data: &d {a: AA==}\nbinaryData: {<<: *d}',
  'data:\n  a: |\n    one\n  b: >-\n    two\n    three',
  'data: {a: b}\n---\ndata: {a: c}',
  'data: *absent',
  'data:\n\ta: b',
  'data: a: b',
  'data:\n  a: {{ .Values.a }}',
];

/** On a ConfigMap. */
export async function tryBodies(stage: Stage): Promise<void> {
  const query = '?dryRun=All&fieldManager=editor';
  const forms = ['json', 'merge', 'strategic', 'apply'] as const;
  const identities = [
    ...[undefined, null, {}, { name: 'other' }].map((metadata) => ({ metadata })),
    ...[{ namespace: 'other' }, { uid: 'other' }, { resourceVersion: '1' }, { creationTimestamp: null }].map(
      (metadata) => stage.manifest({ metadata }),
    ),
    ...[null, 'v2', 'apps/v1', 'a/b/c', 1].map((apiVersion) => ({ apiVersion })),
    ...[null, 'Secret', 'configmap'].map((kind) => ({ kind })),
  ].map((change) => ({ ...stage.manifest({}), ...change }));
  for (const form of forms) await stage.patch(form, query, '1');
  for (const body of identities) await stage.patch('apply', query, body);
  await stage.create({ data: { mode: 'fast' } });
  for (const form of forms.slice(1)) for (const body of identities) await stage.patch(form, query, body);
  for (const form of forms)
    for (const body of bodies)
      for (const validation of ['Ignore', stage.dice.pick(['Warn', 'Strict'])])
        await stage.patch(form, `${query}&fieldValidation=${validation}`, body);
  for (const fields of yamlFields)
    await stage.patch('apply', query, `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${stage.name}}\n${fields}\n`);
}

/** On a Deployment. */
export async function tryContainers(stage: Stage): Promise<void> {
  await stage.create(stage.variant(0));
  const containers = [
    { image: 'app:3' },
    { name: null },
    { name: 'app', ports: [{ name: 'web' }] },
    { name: 'app', readinessProbe: { $patch: 'delete' } },
  ];
  for (const container of containers)
    for (const form of ['apply', 'strategic'] as const)
      await stage.patch(
        form,
        '?dryRun=All&fieldManager=editor',
        stage.manifest({ spec: { template: { spec: { containers: [container] } } } }),
      );
}

/** On a Role. */
export async function tryEmptyRules(stage: Stage): Promise<void> {
  await stage.create({ rules: [] });
  await stage.patch('merge', '?fieldManager=editor', { rules: [] });
  await stage.patch('apply', '?fieldManager=helm', stage.manifest({ rules: [] }));
}
