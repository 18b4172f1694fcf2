import { alerts } from '@orrery/monitoring';
import type { Board } from '../../libs/monitoring/src/boards/board.ts';
import { boards } from '../../libs/monitoring/src/boards/board-files.ts';
import { code, table } from './markdown-table.ts';

export function alertReference(): string {
  const rows = alerts.map(({ name, severity, for: pending, summary, description }) => [
    code(name),
    severity,
    pending,
    markdownOf(summary),
    markdownOf(description),
  ]);
  return `# Alerts and boards

Generated from \`libs/monitoring/src\`.

[\`orrery monitoring\`](../guides/observability.md#monitoring) writes these for a running cluster, and a [deployment](../guides/deploy.md#metrics) has them as manifests. They query the [metrics](metrics.md) of Orrery's services.

## Alerts

An alert fires once its condition has held for the given time. The expressions are in \`rules.yml\`. A word such as NODE is replaced with the label of that name.

${table(['alert', 'severity', 'for', 'summary', 'description'], rows)}

## Boards

${boards.map(boardSection).join('\n\n')}
`;
}

function boardSection({ name, title, rows }: Board): string {
  const panels = Object.entries(rows).map(([row, all]) => [
    row,
    all.map(({ title: panel, needs }) => (needs ? `${panel} (needs ${needs})` : panel)).join('; '),
  ]);
  return `### ${title}\n\nGrafana's UID is \`orrery-${name}\`.\n\n${table(['row', 'panels'], panels)}`;
}

/** Metrics and quoted commands become code spans, and the manual's tests parse those commands. */
function markdownOf(annotation: string): string {
  return annotation
    .replace(/\{\{ \$labels\.(\w+) \}\}/g, (_, label: string) => label.toUpperCase())
    .replace(/\b[a-z]+_[a-z_]+\b/g, '`$&`')
    .replace(/"((?:orrery|kubectl) [^"]+)"/g, '`$1`');
}
