import { type CatalogueEntry, faultAliases, faultCatalogue, faultKinds, faultName, faultTools } from '@orrery/chaos';

const code = (words: readonly string[]) => words.map((word) => `\`${word}\``).join(', ');
const row = (...cells: string[]) => `| ${cells.join(' | ')} |`;

export function faultReference(): string {
  const faults = Object.entries<CatalogueEntry>(faultCatalogue).map(([name, { effect, note, ids }]) => {
    const cells = faultTools.map((tool) => (ids[tool] === name ? 'yes' : ids[tool] ? `as \`${ids[tool]}\`` : ''));
    return row(code([name]), code(faultAliases(name)), note ? `${effect}. ${note}` : effect, ...cells);
  });
  const fields = Object.entries(faultKinds).map(([id, kind]) =>
    row(code([faultName('chaos', id)]), code(kind.takes), 'rate' in kind ? `${kind.rate}` : ''),
  );
  return `# Faults

Generated from \`libs/chaos/src/catalogue/fault-catalogue.ts\`.

## Which tool

| to test | use | which injects | and judges by |
|---|---|---|---|
| any operator's binary, without writing a test | [explore](../guides/explore.md) | at each write and step | a baseline without faults |
| a TypeScript controller, in virtual time | [testReconciler](../guides/controllers.md#finding-bugs) | at each request and step | your checks |
| one failure, inside your own test | a chaos fault: the [control API](../guides/control-api.md#faults), \`cluster.chaos\` or \`orrery chaos inject\` | where and when you say | your assertions |
| a component or workload of a running cluster | a chaos [experiment](../guides/chaos.md#experiments) | on a schedule | your probes |
| a pod that crashes, hangs or is slow | a [SimulatedPodRule](../guides/simulated-pods.md#rules) | until you delete it | your assertions |
| many controllers together | the [simulator](../guides/cluster-simulator.md) | at random, from a seed | invariants |

## Kinds

A tool that has a fault accepts its name and all its aliases. "As" gives the alias that the tool uses in result fields, saved plans and metrics. \`drift\` means two faults.

${row('fault', 'aliases', 'effect', ...faultTools)}
|---|---|---|${'---|'.repeat(faultTools.length)}
${faults.join('\n')}

## Fields in chaos

The guide explains [these fields](../guides/chaos.md#faults), and those for [targets](../guides/chaos.md#targets), [requests](../guides/chaos.md#requests) and [timing](../guides/chaos.md#timing).

| fault | fields | default rate, if not 1 |
|---|---|---|
${fields.join('\n')}
`;
}
