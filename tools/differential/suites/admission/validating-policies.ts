import type { Dice } from '../../run/dice.ts';
import type { JsonRecord } from '../../run/json-path.ts';
import { randomParams, storeParams } from './policy-params.ts';
import type { Stage } from './stage.ts';
import { allSubjects } from './subjects.ts';

const account = "authorizer.serviceAccount('default', 'shop')";
const facts = [
  'object.spec.replicas',
  'object.data',
  'object.status',
  'object.kind',
  'object.metadata.generation',
  'object.metadata.namespace',
  'object.metadata.annotations',
  'has(object.metadata.uid)',
  'has(object.metadata.managedFields)',
  'type(object.metadata.creationTimestamp)',
  'object.spec.containers.map(c, c.resources)',
  'oldObject.metadata.labels',
  'oldObject.?spec.hasValue()',
  'object.spec == oldObject.spec',
  'request',
  'request.namespace',
  'request.subResource',
  'request.options',
  'request.userInfo.extra',
  'namespaceObject.metadata.labels',
  'namespaceObject.spec',
  'namespaceObject.metadata.UID',
  'namespaceObject.metadata.creationTimestamp.getFullYear() > 0',
  'namespaceObject == null',
];
const paramFacts = ['params.data.colour', 'params.value', 'params.kind', 'params == null', 'has(params.data)'];
const authorizerFacts = [
  "authorizer.requestResource.check('update').allowed()",
  `${account}.group('').resource('pods').namespace('default').check('get').allowed()`,
  `${account}.path('/version').check('get').allowed()`,
  "authorizer.group('apps').resource('').check('get').errored()",
  "['get', 'list', 'watch'].all(verb, authorizer.requestResource.check(verb).allowed())",
];

/** Policies that combine variables, params, conditions, messages, annotations and actions. */
export async function runValidatingPolicies(stage: Stage): Promise<void> {
  const { dice, subjects } = stage;
  await subjects.defineWidgets();
  await storeParams(stage);
  const policies = [];
  for (let index = 0; index < 25; index += 1) {
    const [name, subject] = [`p${index}`, dice.pick(allSubjects)];
    const params = dice.chance(0.4) ? randomParams(stage) : undefined;
    const spec = { paramKind: params?.paramKind, ...randomSpec(dice, params ? paramFacts : facts) };
    const validationActions = dice.pick([
      ['Deny'],
      ['Deny', 'Audit'],
      ['Warn'],
      ['Warn'],
      ['Warn', 'Audit'],
      ['Audit'],
    ]);
    const binding = { paramRef: params?.paramRef, validationActions };
    await subjects.store(subject, name);
    await stage.addPolicy('validating', name, spec, binding);
    policies.push({ name, subject, label: JSON.stringify({ ...spec, ...binding }) });
  }
  await stage.awaitPolicies('validating');
  for (const { name, subject, label } of policies) {
    for (const verb of ['create', dice.pick(['patch', 'apply'] as const), 'delete'] as const)
      await stage.check(`${verb} ${subject} ${label}`, subjects.dryRun(verb, subject, name));
  }
}

function randomSpec(dice: Dice, known: readonly string[]): JsonRecord {
  const anyFact = () => dice.pick(dice.chance(0.2) ? authorizerFacts : known);
  const shown = (fact: string) => `'%s'.format([dyn(${fact})])`;
  const ending = dice.pick(['', '', '\n']);
  const validation = (fact: string) => ({
    expression: `${shown(fact)} == 'true'${ending}`,
    message: dice.pick([undefined, ' not as expected ']),
    messageExpression: dice.chance(0.75)
      ? shown(fact)
      : dice.pick([undefined, "' '", "'a\\nb'", 'string(object.absent)']),
    reason: dice.pick([undefined, 'Forbidden', 'Invalid', 'RequestEntityTooLarge']),
  });
  return {
    failurePolicy: dice.pick([undefined, 'Fail', 'Ignore']),
    variables: [
      { name: 'first', expression: anyFact() },
      { name: 'second', expression: '[variables.first]' },
    ],
    matchConditions: dice.chance(0.2)
      ? [{ name: 'a', expression: `${shown(anyFact())} != 'false'${ending}` }]
      : undefined,
    validations: dice.sample([...dice.sample(known, 3), 'variables.first', 'variables.second'], 3).map(validation),
    auditAnnotations: dice.chance(0.2) ? [{ key: 'a', valueExpression: shown(anyFact()) + ending }] : undefined,
  };
}
