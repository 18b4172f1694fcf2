import { type Aspect, type Comparison, failsOnlyHere } from './comparison.ts';

/** The figures, and the least share of cases that must agree in each. */
const figures: readonly { readonly title: string; readonly aspects: readonly Aspect[]; readonly target?: number }[] = [
  { title: 'status code', aspects: ['code'], target: 0.9995 },
  { title: 'object and field paths', aspects: ['object', 'fields'], target: 0.995 },
  { title: 'message', aspects: ['message'], target: 0.97 },
  { title: 'reason', aspects: ['reason'] },
  { title: 'details', aspects: ['details'] },
  { title: 'warnings', aspects: ['warnings'] },
  { title: 'managedFields', aspects: ['managedFields'] },
];

/** Counts of compared requests. An observation counts only where it differs, so it cannot raise a figure. */
export class Agreement {
  private cases = 0;
  private rejected = 0;
  private failures = 0;
  private readonly counts = figures.map((figure) => ({ ...figure, differing: 0 }));

  add(comparison: Comparison): void {
    const { request, upstream, differences } = comparison;
    if (request === '' && differences.length === 0) return;
    this.cases += 1;
    if ((upstream?.code ?? 0) >= 400) this.rejected += 1;
    if (failsOnlyHere(comparison)) this.failures += 1;
    for (const count of this.counts)
      if (count.aspects.some((aspect) => differences.includes(aspect))) count.differing += 1;
  }

  get meetsTargets(): boolean {
    return (
      this.cases > 0 &&
      this.failures === 0 &&
      this.counts.every(({ differing, target = 0 }) => this.share(differing) >= target)
    );
  }

  /** Markdown. Percentages are rounded down, and followed by the number of differing cases. */
  static table(rows: ReadonlyMap<string, Agreement>): string {
    const header = ['', 'cases', 'rejected upstream', ...figures.map(({ title }) => title), '500 or broken, only ours'];
    const lines = [
      header,
      header.map((title) => (title ? '---:' : '---')),
      ...[...rows].map(([name, row]) => [name, ...row.cells()]),
    ];
    return lines.map((cells) => `| ${cells.join(' | ')} |`).join('\n');
  }

  private cells(): (string | number)[] {
    const shares = this.counts.map(
      ({ differing }) => `${Math.floor(this.share(differing) * 10_000) / 100} % (${differing})`,
    );
    return [this.cases, this.rejected, ...shares, this.failures];
  }

  private share(differing: number): number {
    return (this.cases - differing) / this.cases;
  }
}
