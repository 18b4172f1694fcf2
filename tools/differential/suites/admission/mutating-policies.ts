import type { Dice } from '../../run/dice.ts';
import { isRecord, type JsonRecord } from '../../run/json-path.ts';
import { type MutatedSubject, mutatedSubjects, patchOperations } from './patch-operations.ts';
import { randomParams, storeParams } from './policy-params.ts';
import type { Stage } from './stage.ts';

const labelled = (value: string) => `metadata: Object.metadata{labels: {'tier': ${value}}}`;
const inSpec = (fields: string) => `spec: Object.spec{${fields}}`;
const container = (fields: string) => inSpec(`containers: [Object.spec.containers{${fields}}]`);

const commonFields = [
  ...[
    "'web'",
    "'not valid'",
    '1',
    'null',
    'object.absent',
    'request.operation',
    'namespaceObject.metadata.name',
    'oldObject.kind',
  ].map(labelled),
  '',
  "metadata: {'annotations': {'a': 'b'}}",
  "metadata: Object.meta{name: 'a'}",
  "metadata: Object.metadata{finalizers: ['example.org/keep']}",
  'metadata: Object.metadata{?annotations: object.metadata.?labels}',
  "labels: {'a': 'b'}",
];
const appliedFields: Record<MutatedSubject, string[]> = {
  configMap: [
    "data: {'size': string(size(object.data))}",
    "data: Object.data{colour: 'blue'}",
    'data: null',
    'data: {}',
    "immutable: 'true'",
  ],
  pod: [
    container("name: 'proxy', image: 'example.org/proxy'"),
    container("name: 'web', args: ['a']"),
    container("image: 'mirror/web'"),
    container("name: 'web', env: [Object.spec.containers.env{name: 'A', value: 'b'}]"),
    container("name: 'web', resources: Object.spec.containers.resources{limits: {'cpu': '0.5'}}"),
    container("name: 'web', resources: Object.spec.containers.resources{limits: {'memory': '1GB'}}"),
    inSpec(
      "containers: object.spec.containers.map(c, Object.spec.containers{name: c.name, image: 'mirror/' + c.image})",
    ),
    inSpec("nodeSelector: {'disk': 'ssd'}"),
    inSpec("tolerations: [Object.spec.tolerations{operator: 'Exists'}]"),
  ],
  deployment: [
    'replicas: object.spec.replicas + 1',
    "replicas: '3'",
    'replicas: -1',
    'replica: 3',
    "selector: Object.spec.selector{matchLabels: {'a': 'b'}}",
    "strategy: Object.spec.strategy{type: 'Recreate'}",
  ].map(inSpec),
  widget: ['replicas: 5', 'replicas: 11', 'replicas: 1.5', "tags: ['c']", 'colour: null', 'unknown: 1'].map(inSpec),
};

/** Policies that patch objects or merge into them, rightly or not. */
export async function runMutatingPolicies(stage: Stage): Promise<void> {
  const { dice, subjects } = stage;
  await subjects.defineWidgets();
  await storeParams(stage);
  const policies = [];
  for (let index = 0; index < 30; index += 1) {
    const [name, subject] = [`p${index}`, dice.pick(mutatedSubjects)];
    const params = dice.chance(0.2) ? randomParams(stage) : undefined;
    const mutations = Array.from({ length: dice.pick([1, 1, 2]) }, () => randomMutation(dice, subject));
    if (params) mutations.push(applyConfiguration(`Object{${labelled('variables.colour')}}`));
    const spec = {
      mutations,
      paramKind: params?.paramKind,
      variables: params && [{ name: 'colour', expression: 'params.data.colour' }],
      failurePolicy: dice.pick([undefined, 'Fail', 'Ignore']),
      reinvocationPolicy: dice.pick(['Never', 'IfNeeded']),
      matchConditions: dice.chance(0.15) ? [{ name: 'a', expression: 'object.spec.replicas < 3' }] : undefined,
    };
    const verbs = ['create', dice.pick(['patch', 'patch', 'apply', 'delete'] as const)] as const;
    const label = JSON.stringify({ ...spec, ...params });
    if (!(await stage.checkPolicy(`compile ${label}`, 'mutating', spec))) continue;
    await subjects.store(subject, name);
    await stage.addPolicy('mutating', name, spec, { paramRef: params?.paramRef });
    policies.push({ name, subject, verbs, label });
  }
  await stage.awaitPolicies('mutating', 'widget');
  for (const { name, subject, verbs, label } of policies)
    for (const verb of verbs) await stage.check(`${verb} ${subject} ${label}`, subjects.dryRun(verb, subject, name));
}

/** `edit` changes the expression. */
export function randomMutation(dice: Dice, subject: MutatedSubject, edit = (text: string) => text): JsonRecord {
  if (dice.chance(0.5))
    return applyConfiguration(edit(`Object{${dice.pick(dice.pick([commonFields, appliedFields[subject]]))}}`));
  const operations = patchOperations(dice, subject).map(({ value, ...fields }) => {
    const typeName = `Object${String(fields.path)
      .replace(/\/[\d-]+/g, '')
      .replaceAll('/', '.')}`;
    const text = isRecord(value) && dice.chance(0.5) ? `${typeName}{${fieldsText(value)}}` : JSON.stringify(value);
    return `JSONPatch{${fieldsText(fields)}${value === undefined ? '' : `, value: ${text}`}}`;
  });
  return { patchType: 'JSONPatch', jsonPatch: { expression: edit(`[${operations.join(', ')}]`) } };
}

function applyConfiguration(expression: string): JsonRecord {
  return { patchType: 'ApplyConfiguration', applyConfiguration: { expression } };
}

function fieldsText(fields: JsonRecord): string {
  return Object.entries(fields)
    .map(([name, value]) => `${name}: ${JSON.stringify(value)}`)
    .join(', ');
}
