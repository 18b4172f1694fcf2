import type { ListColumn, ListQuery, Tone } from '../protocol.ts';
import type { Row } from './row.ts';
import { searchTerms } from './search-terms.ts';

export type OrderQuery = Pick<ListQuery, 'search' | 'sort' | 'tone' | 'about'> & { readonly hidesSystem?: boolean };

type SortValue = number | string;

/** The rows that match a query, kept sorted while they change. */
export class RowOrder {
  readonly rows: Row[];
  /** Counted before the filter by tone. */
  readonly tones: Record<Tone, number> = { ok: 0, busy: 0, bad: 0, done: 0, none: 0 };
  /** System objects that are left out. Failing ones never are. */
  hidden = 0;
  private readonly matches: (row: Row) => boolean;
  private readonly sortValue: (row: Row) => SortValue;
  private readonly direction: number;

  /** Throws `ProblemError` for an invalid label selector. */
  constructor(
    all: Iterable<Row>,
    columns: readonly ListColumn[],
    private readonly query: OrderQuery,
  ) {
    this.matches = matcherOf(query);
    this.direction = query.sort.startsWith('-') ? -1 : 1;
    this.sortValue = sortValueOf(query.sort.replace(/^-/, ''), columns);
    const entries: [SortValue, Row][] = [];
    for (const row of all) if (this.count(row, 1)) entries.push([this.sortValue(row), row]);
    this.rows = entries.sort(([x, a], [y, b]) => this.compare(x, a, y, b)).map(([, row]) => row);
  }

  change(before: Row | undefined, after: Row | undefined): void {
    const removed = before && this.count(before, -1) ? before : undefined;
    const added = after && this.count(after, 1) ? after : undefined;
    // Most changes leave a row in its place, and a splice moves all the rows behind it.
    if (removed && added && this.sortValue(removed) === this.sortValue(added)) {
      this.rows[this.placeOf(removed)] = added;
      return;
    }
    if (removed) this.rows.splice(this.placeOf(removed), 1);
    if (added) this.rows.splice(this.placeOf(added), 0, added);
  }

  /** Returns whether the row is listed. */
  private count(row: Row, step: number): boolean {
    if (!this.matches(row)) return false;
    if (this.query.hidesSystem && row.isSystem && row.tone !== 'bad') {
      this.hidden += step;
      return false;
    }
    this.tones[row.tone] += step;
    return this.query.tone === undefined || this.query.tone === row.tone;
  }

  private placeOf(row: Row): number {
    const value = this.sortValue(row);
    let [low, high] = [0, this.rows.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      const other = this.rows[middle] as Row;
      if (this.compare(this.sortValue(other), other, value, row) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  private compare(x: SortValue, a: Row, y: SortValue, b: Row): number {
    return this.direction * (compareValues(x, y) || compareValues(a.key, b.key));
  }
}

/** Numbers come before texts. */
function compareValues(x: SortValue, y: SortValue): number {
  if (typeof x !== typeof y) return typeof x === 'number' ? -1 : 1;
  if (x === y) return 0;
  return x < y ? -1 : 1;
}

function sortValueOf(column: string, columns: readonly ListColumn[]): (row: Row) => SortValue {
  const index = columns.findIndex(({ name }) => name === column);
  if (index < 0) return (row) => (column === '' && row.about !== undefined ? -row.sinceMs : 0);
  if (column === 'Name') return (row) => row.name;
  return ({ cells, sinceMs }) => {
    const cell = cells[index];
    return cell === null || cell === undefined ? -sinceMs : cellValue(cell);
  };
}

const unitFactors = new Map(
  Object.entries({
    s: 1,
    m: 60,
    h: 3600,
    d: 86_400,
    y: 31_536_000,
    Ki: 2 ** 10,
    Mi: 2 ** 20,
    Gi: 2 ** 30,
    Ti: 2 ** 40,
  }),
);

/** `10` sorts after `9`, `1Gi` after `500Mi`, and `10.0.0.10` after `10.0.0.9`. */
function cellValue(cell: string): SortValue {
  if (!/^-?\d/.test(cell)) return cell;
  if (/^\d+\.\d+\.\d+\.\d+$/.test(cell)) return cell.split('.').reduce((sum, part) => sum * 256 + Number(part), 0);
  if (!/^(\d+([smhdy]|[KMGT]i)){1,2}$/.test(cell))
    return /^-?[\d.]+($|[ /%])/.test(cell) ? Number.parseFloat(cell) : cell;
  const parts = [...cell.matchAll(/(\d+)(\D+)/g)];
  return parts.reduce((sum, [, amount, unit = '']) => sum + Number(amount) * (unitFactors.get(unit) ?? 1), 0);
}

function matcherOf({ search, about }: OrderQuery): (row: Row) => boolean {
  const { words, labels } = searchTerms(search);
  return (row) => {
    if ((about !== undefined && row.about !== about) || !labels.matches(row.labels)) return false;
    if (words.length === 0) return true;
    const text = `${row.key} ${row.cells.join(' ')}`.toLowerCase();
    return words.every((word) => text.includes(word));
  };
}
