import type { Dice } from '../../run/dice.ts';
import type { JsonRecord } from '../../run/json-path.ts';
import type { Stage } from './stage.ts';
import { allSubjects } from './subjects.ts';
import { subresourceRequests } from './subresource-requests.ts';
import { reply } from './webhook-stub.ts';

const resources = [
  '*',
  '*/*',
  '*/*',
  '*/status,*/scale',
  'pods,deployments,widgets',
  'pods/*,namespaces/*',
  'pod,Deployments,configmaps',
  'pods/exec,pods/eviction,deployments/scale',
  'horizontalpodautoscalers,namespaces,priorityclasses',
];
const conditions = [
  "request.operation != 'DELETE'",
  'has(object.spec)',
  'object.spec.replicas > 1',
  'oldObject == null',
  "request.subResource == ''",
  "request.namespace != 'kube-system'",
  "request.name.endsWith('-a')",
  "request.resource.version == 'v1'",
  'request.kind == request.requestKind',
  "request.options.kind == 'UpdateOptions'",
  "namespaceObject.metadata.name != ''",
  "object.metadata.?annotations.note.orValue('') != 'patch'",
  "authorizer.requestResource.check('get').allowed()",
];

/** Each webhook and policy that matches a request adds a warning. */
export async function matchRequests(stage: Stage): Promise<void> {
  const { dice, subjects } = stage;
  await subjects.defineWidgets();
  for (const subject of allSubjects) await subjects.store(subject, 'a');
  const matchConditions = () => [
    stage.ownRequests,
    ...dice.sample(conditions, dice.integer(3)).map((expression, i) => ({ name: `c${i}`, expression })),
  ];
  const names = (prefix: string) => Array.from({ length: 10 }, (_, i) => `${prefix}${i}`);
  for (const phase of ['mutating', 'validating'] as const) {
    const hook = () => ({
      ...selection(stage),
      rules: [rule(dice), rule(dice)],
      matchConditions: matchConditions(),
      failurePolicy: dice.chance(0.1) ? 'Fail' : 'Ignore',
    });
    await stage.addWebhooks(phase, Object.fromEntries(names(phase).map((name) => [name, hook()])));
  }
  const matchResources = () => ({
    ...selection(stage),
    resourceRules: [rule(dice), { ...rule(dice), resourceNames: dice.pick([[], [subjects.nameOf('a')]]) }],
    excludeResourceRules: dice.pick([[], [rule(dice)]]),
  });
  for (const name of names('p')) {
    await stage.addPolicy(
      'validating',
      name,
      {
        matchConstraints: matchResources(),
        matchConditions: matchConditions(),
        validations: [{ expression: 'false' }],
      },
      { validationActions: ['Warn'], matchResources: dice.pick([undefined, {}, selection(stage), matchResources()]) },
    );
  }
  await stage.awaitPolicies('validating');
  stage.stub.respond = (review, hook) => reply(review, { warnings: [hook] });
  for (const subject of allSubjects) {
    for (const verb of ['create', 'patch', 'delete'] as const)
      await stage.check(`${subject} ${verb}`, subjects.dryRun(verb, subject, 'a'));
    for (const [label, request] of subresourceRequests(subjects, subject, 'a'))
      await stage.check(`${subject} ${label}`, request);
  }
}

function rule(dice: Dice): JsonRecord {
  return {
    apiGroups: dice.pick([['*'], ['*'], ['*'], [''], ['core', 'apps', 'autoscaling']]),
    apiVersions: dice.pick([['*'], ['*'], ['v1'], ['v2']]),
    operations: dice.pick([['*'], dice.sample(['CREATE', 'UPDATE', 'DELETE', 'CONNECT'], 2)]),
    resources: dice.pick(resources).split(','),
    scope: dice.pick([undefined, '*', 'Namespaced', 'Cluster']),
  };
}

function selection({ dice, session: { namespace } }: Stage): JsonRecord {
  const selector = (key: string, value: string) => {
    const operator = dice.pick(['In', 'NotIn', 'Exists', 'DoesNotExist']);
    const requirement = { key, operator, ...(operator.endsWith('In') && { values: [value] }) };
    return dice.chance(0.3) ? { matchExpressions: [requirement] } : {};
  };
  return {
    matchPolicy: dice.pick([undefined, 'Exact', 'Equivalent']),
    objectSelector: selector(namespace, 'a'),
    namespaceSelector: selector('kubernetes.io/metadata.name', namespace),
  };
}
