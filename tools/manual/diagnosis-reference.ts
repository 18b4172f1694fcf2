import { suspectReasons } from '../../libs/diagnosis/src/diagnose.ts';
import type { DescribedRule } from '../../libs/diagnosis/src/engine/rule.ts';
import { objectId } from '../../libs/diagnosis/src/model/object-id.ts';
import { adviceRules, allRules } from '../../libs/diagnosis/src/rules/all-rules.ts';
import { gracedStates, graceMs } from '../../libs/diagnosis/src/rules/relations/grace-period.ts';
import { code, table } from './markdown-table.ts';

export function diagnosisReference(): string {
  const periods = (Object.keys(graceMs) as (keyof typeof graceMs)[]).map((name) => [
    gracedStates[name],
    `${graceMs[name] / 1_000} s`,
  ]);
  return `# Diagnosis

Generated from the rules in \`libs/diagnosis/src/rules\`.

[\`orrery why\`](../guides/troubleshooting.md#what-is-wrong), the dashboard and failed waits use the same rules. A problem is listed with its root cause. Anything else is reported when you ask about that object. The last rows apply in addition to those of a kind.

## Rules

${table(['object', 'problems', 'only when asked'], ruleRows())}

## Suspects

\`orrery why --suspects\` also lists the findings that often explain a failure, but may be intended. They have these reasons: ${code(...suspectReasons)}.

## Grace periods

Some states are normal for a while. They are explained at once, but become problems only after this much cluster time. A known cause, such as a stopped service, can make them problems earlier.

${table(['state', 'period'], periods)}
`;
}

/** Kinds with the same findings share a row. The rules for many kinds come last. */
function ruleRows(): string[][] {
  const rules = [...allRules, ...adviceRules].toSorted(
    (one, other) =>
      Number(isGeneral(one)) - Number(isGeneral(other)) || objectsOf(one).localeCompare(objectsOf(other), 'en'),
  );
  const rows = [...Map.groupBy(rules, objectsOf)].map(([objects, own]) => {
    const cell = (column: 'problems' | 'notes') => [...new Set(own.flatMap(({ finds }) => finds[column] ?? []))];
    return { objects, cells: [cell('problems').join('; '), cell('notes').join('; ')] };
  });
  return [...Map.groupBy(rows, ({ cells }) => cells.join('\n')).values()].map((same) => [
    same.map(({ objects }) => objects).join(', '),
    ...(same[0]?.cells ?? []),
  ]);
}

function isGeneral({ kind, finds }: DescribedRule): boolean {
  return !kind || finds.objects !== undefined;
}

function objectsOf({ kind, finds }: DescribedRule): string {
  if (finds.objects || !kind) return finds.objects ?? 'any object';
  const id = objectId(kind, '', '');
  const isOfKubernetes = !id.group.includes('.') || id.group.endsWith('.k8s.io');
  return isOfKubernetes ? id.kind : `${id.kind} (\`${id.group}\`)`;
}
