import type { Dice } from '../../run/dice.ts';
import type { JsonRecord } from '../../run/json-path.ts';
import { generateExpression } from './cel-generator.ts';
import { randomMutation } from './mutating-policies.ts';
import type { Stage } from './stage.ts';

const written = [
  'object.spec.replicas <= params.limit',
  'object.spec.paused',
  "variables.owner == 'shop'",
  "variables.user.name == 'a'",
  "variables.?owner.orValue('')",
  "has(object.metadata.labels['app'])",
  'has(object.metadata.labels.app-name)',
  "object.metadata.labels.`app-name` == 'a'",
  "object.spec.containers.all(c, c.image.startsWith('example.org/'))",
  'object.spec.containers.map(c.name, c.image).size() > 0',
  "object.spec.containers.any(c, c.name == 'a')",
  "object.metadata.name.matches('^a\\.b$')",
  "object.metadata.name in ['a', object.kind]",
  "namespace.metadata.name != 'a'",
  "namespaceObject.metadata.uid != ''",
  "request.userInfo.groups.contains('a')",
  "request.uid != '' && request.object != null",
  'request.name != null ? request.name : null',
  "request.dryRun ? 'a' : object.kind",
  'request.dryRun ? object.spec.paused : false',
  "authorizer.group('apps').resource('deployments').check('get').reason()",
  "'too many: ' + object.spec.replicas",
  "'too many: ' + size(request.name)",
  'self.replicas == oldSelf.replicas',
  'cel.bind(a, 1, a > 0)',
  'math.greatest(1, 2) > [2, 1].sort()[0]',
  "jsonpatch.escapeKey('a/b')",
  'object.spec.memory < 1Gi // the limit',
  'null',
];
const confusions: Record<string, string[]> = {
  '==': ['=', '===', 'is'],
  '!=': ['<>', '!=='],
  '&&': ['and', '&'],
  '||': ['or', '|'],
  '!': ['not '],
  in: ['not in', '!in'],
  true: ['True'],
  null: ['nil'],
  object: ['Object', '$object', '.object', 'self'],
  '.': ['?.', '..'],
  ',': [';', ' =>'],
  '(': ['['],
  ')': [']', ',)'],
};

const validations = [{ expression: 'true' }];
/** The places of expressions in a validating policy, and the sort that each wants. */
const places: Record<string, [string, (expression: string) => JsonRecord]> = {
  validation: ['bool', (expression) => ({ validations: [{ expression }] })],
  message: ['string', (messageExpression) => ({ validations: [{ expression: 'true', messageExpression }] })],
  condition: ['bool', (expression) => ({ validations, matchConditions: [{ name: 'a', expression }] })],
  annotation: ['string', (valueExpression) => ({ auditAnnotations: [{ key: 'a', valueExpression }] })],
  variable: [
    'bool',
    (expression) => ({ variables: [{ name: 'a', expression }], validations: [{ expression: 'variables.a' }] }),
  ],
};
const surroundings = [
  {},
  {},
  { paramKind: { apiVersion: 'v1', kind: 'ConfigMap' } },
  {
    variables: [
      { name: 'owner', expression: 'request.name' },
      { name: 'user', expression: 'request.userInfo' },
    ],
  },
];

/** Expressions with typing errors, wrong names and wrong result types, in each place of a policy. */
export async function compileExpressions(stage: Stage): Promise<void> {
  const { dice } = stage;
  const typed = (text: string) => `${dice.chance(0.4) ? withTypo(dice, text) : text}${dice.chance(0.15) ? '\n' : ''}`;
  for (let index = 0; index < 100; index += 1) {
    const [place, [sort, specOf]] = dice.pick(Object.entries(places));
    const expression = typed(dice.chance(0.5) ? dice.pick(written) : generateExpression(dice, [sort]).expression);
    const spec = {
      ...dice.pick(surroundings),
      ...specOf(expression),
      ...(dice.chance(0.05) && { failurePolicy: 'Deny' }),
    };
    await stage.checkPolicy(`${place} ${expression}`, 'validating', spec);
  }
  for (let index = 0; index < 15; index += 1) {
    const mutation = randomMutation(dice, 'pod', typed);
    await stage.checkPolicy(JSON.stringify(mutation), 'mutating', {
      ...dice.pick(surroundings),
      mutations: [mutation],
    });
  }
}

function withTypo(dice: Dice, expression: string): string {
  const { 0: token, index } = dice.pick([...expression.matchAll(/\w+|[=!<>]=|&&|\|\||\S/gu)]);
  const typo = dice.pick(['', token + token, ...(confusions[token] ?? [])]);
  return expression.slice(0, index) + typo + expression.slice(index + token.length);
}
