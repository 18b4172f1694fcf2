import { type Generated, generateExpression } from './cel-generator.ts';
import type { Stage } from './stage.ts';

const handPicked = [
  "'%d'.format([request.name])",
  "'%s and %s'.format([1])",
  "'%e %.20e %f'.format([1500.0, -0.015, 1234567.5])",
  "{'a': [1.5], 'b': [2.0]}",
  "string(timestamp('2020-06-01T01:02:03+02:00'))",
  "int('x')",
  "isImage('web:1')",
];

/** Compiles expressions, then has each one's value or error reported in a denial. */
export async function evaluateExpressions(stage: Stage, isFirst: boolean): Promise<void> {
  const { dice, subjects } = stage;
  await subjects.defineWidgets();
  const generated: Generated[] = [
    ...(isFirst ? handPicked : []).map((expression) => ({ expression, input: {} })),
    ...Array.from({ length: 90 }, () => generateExpression(dice)),
  ];
  const valid = [];
  for (const [index, { expression, input }] of generated.entries()) {
    const messageExpression = `'<%s>'.format([${expression}])`;
    const validations = [{ expression: 'false', messageExpression }];
    if (!(await stage.checkPolicy(`compile ${expression}`, 'validating', { validations }))) continue;
    const validation = {
      expression: `object.input.index != ${index} || ${messageExpression} == ''`,
      messageExpression,
    };
    valid.push({ label: `${expression} with ${JSON.stringify(input)}`, input: { ...input, index }, validation });
  }
  await stage.addPolicy('validating', 'all', { validations: valid.map(({ validation }) => validation) });
  await stage.awaitPolicies('validating');
  for (const { label, input } of valid) await stage.check(label, subjects.dryRun('create', 'widget', 'all', { input }));
}
