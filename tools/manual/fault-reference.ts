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

| tool | injects a fault |
|---|---|
| [chaos](../guides/chaos.md): \`orrery chaos\`, Experiments, \`cluster.chaos\` and the [control API](../guides/control-api.md#faults) | where and when you say |
| [testReconciler](../guides/controllers.md#finding-bugs) | at each request and step of a TypeScript controller |
| [explore](../guides/explore.md) | at each write and step of any operator's binary |
| [simulator](../guides/cluster-simulator.md) | at random, in a whole cluster |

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
