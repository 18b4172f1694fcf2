import {
  type Cell,
  cellOf,
  fieldEntries,
  instrumentObstacles,
  runModes,
  type SpecField,
  startModes,
} from '@orrery/cluster/basics';

const row = (...cells: string[]) => `| ${cells.join(' | ')} |`;
const table = (head: string[], rows: string[]) => [row(...head), `|${'---|'.repeat(head.length)}`, ...rows].join('\n');
const keysOf = <T extends object>(record: T) => Object.keys(record) as (keyof T)[];

const outcomes = { kept: 'kept', inherited: 'inherited', own: '–', dropped: 'dropped', rejected: 'rejected' };

function cellText(cell: Cell): string {
  const rules = cell.map(({ outcome, when }) => outcomes[outcome] + (when?.text ? ` if ${when.text}` : ''));
  return rules.join(', else ') || outcomes.kept;
}

function startRow(field: SpecField): string {
  return row(`\`${field}\``, ...keysOf(startModes).map((mode) => cellText(cellOf(field, mode))));
}

function runRow(mode: keyof typeof runModes): string {
  const rejected = fieldEntries.flatMap(([field, { usual, kind }]) => {
    const rule = cellOf(field, mode).at(-1);
    const isChoice = 'enum' in kind.schema || typeof usual === 'number';
    const condition = rule?.when ? rule.when.text : isChoice && `not \`${usual}\``;
    return rule ? `\`${field}\`${condition ? ` (${condition})` : ''}` : [];
  });
  const instruments = keysOf(instrumentObstacles).map((instrument) => {
    const obstacle = instrumentObstacles[instrument].find((one) => one.mode === mode);
    return obstacle ? ('unless' in obstacle ? `if ${obstacle.unless.text}` : 'no') : 'yes';
  });
  return row(runModes[mode].title, rejected.join(', '), ...instruments);
}

export function specReference(): string {
  const fields = fieldEntries.map(([field, { flag, kind }]) => row(`\`${field}\``, `\`--${flag}\``, kind.type));
  return `# Cluster specification and modes

Generated from \`libs/cluster/src/spec/spec-fields.ts\` and \`libs/cluster/src/modes/mode-table.ts\`. [Running clusters](../guides/clusters.md#a-configuration-file) shows how to use the file.

## Fields

Each field has the meaning and the default of its [flag](command-line.md#up).

${table(['field', 'flag', 'value'], fields)}

## Modes of \`up\`

A cluster is in several of these modes at once. It keeps every field that none of them rejects, and has the clock and \`--run\` if all of them do.

${table(['mode', 'rejects', 'adjustable clock', '`--run`'], keysOf(runModes).map(runRow))}

## Other ways to start

- A **dropped** field has no effect, and the command warns of it.
- A **rejected** field stops the command.
- A copy keeps an **inherited** field, unless it gets \`--same-config=false\`.
- A dash means that the mode sets the field itself, or has no use for it. \`kind\` sets it from kind's configuration file.

\`envtest\` takes its fields from its own flags and from those of kube-apiserver. The column of \`join\` says which fields of the cluster reach a joined host; that host has its own flags for its address and its logs.

${table(
  ['field', ...Object.values(startModes)],
  fieldEntries.map(([field]) => startRow(field)),
)}
`;
}
