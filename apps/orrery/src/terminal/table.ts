import { plain } from '@orrery/runtime';
import type { Paint, Style } from './terminal.ts';

/** Rows in columns, under their headings. */
export function table(
  headings: readonly string[],
  rows: readonly (readonly string[])[],
  paint: Paint,
  styleOf: (row: number) => Style | undefined = () => undefined,
): string {
  const cells = [headings, ...rows].map((row) => row.map(plain));
  const widths = headings.map((_, column) => Math.max(...cells.map((row) => row[column]?.length ?? 0)));
  return cells
    .map((row) => row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join('   '))
    .map((line, index) => paint(index === 0 ? 'bold' : styleOf(index - 1), line.trimEnd()))
    .join('\n');
}
