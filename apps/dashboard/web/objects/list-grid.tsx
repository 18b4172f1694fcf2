// biome-ignore-all lint/a11y/useSemanticElements: a table cannot position a few of its rows in a tall body
// biome-ignore-all lint/a11y/useFocusableInteractive: the grid has the focus, and names its active row
// biome-ignore-all lint/a11y/useKeyWithClickEvents: the grid handles the keys
import type { RefObject } from 'preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { ListRow, ListWindow } from '../../src/objects/protocol.ts';
import { navigate, param, setParams } from '../navigation/index.ts';
import { addressHref } from './links.ts';
import { Dot } from './status.tsx';

interface Range {
  readonly offset: number;
  readonly count: number;
}

interface GridProps {
  readonly list: ListWindow;
  readonly grid: RefObject<HTMLDivElement | null>;
  readonly sort: string;
  readonly isWide: boolean;
  readonly hasNamespace: boolean;
  /** The rows that the server should send. */
  onRange(range: Range): void;
}

interface Column {
  readonly name: string;
  readonly description: string;
  text(row: ListRow): string;
}

/** As in objects.css. */
const rowHeight = 34;
/** The server's window moves in steps of so many rows, and reaches one step beyond the screen each way. */
const step = 30;
export const firstRange: Range = { offset: 0, count: 4 * step };

/** Has elements only for the rows on the screen. */
export function ListGrid({ list, grid, sort, isWide, hasNamespace, onRange }: GridProps) {
  const [first, setFirst] = useState(0);
  const [screenRows, setScreenRows] = useState(step);
  const [chosen, setChosen] = useState(0);
  const active = Math.min(chosen, list.matching - 1);
  useLayoutEffect(() => {
    const observer = new ResizeObserver(([entry]) =>
      setScreenRows(Math.ceil((entry?.contentRect.height ?? 0) / rowHeight)),
    );
    if (grid.current) observer.observe(grid.current);
    return () => observer.disconnect();
  }, []);
  const offset = Math.max(0, Math.floor(first / step) - 1) * step;
  const count = (Math.ceil(screenRows / step) + 3) * step;
  useLayoutEffect(() => onRange({ offset, count }), [offset, count]);

  const names = list.columns.map(({ name }) => name).join();
  const columns = useMemo(() => columnsOf(list, isWide, hasNamespace), [list.kind.id, names, isWide, hasNamespace]);
  const template = useTemplate(columns, list.rows);
  const rowAt = (index: number) => list.rows[index - list.offset];
  const onKeyDown = (event: KeyboardEvent) => {
    const element = grid.current;
    if (!element || event.target !== element || event.metaKey || event.ctrlKey || event.altKey) return;
    const row = rowAt(active);
    const move = moveOf(event.key, screenRows - 2);
    if (event.key === 'Enter' && row) navigate(addressHref({ ...row, kind: list.kind.id }));
    if (move === undefined) return;
    event.preventDefault();
    const next = Math.max(0, Math.min(active + move, list.matching - 1));
    setChosen(next);
    // The heading takes the place of one row.
    element.scrollTop = Math.min(
      Math.max(element.scrollTop, (next + 2) * rowHeight - element.clientHeight),
      next * rowHeight,
    );
  };
  const start = Math.max(0, Math.min(first, list.matching - screenRows) - 2);
  const indexes = Array.from({ length: Math.min(screenRows + 4, list.matching - start) }, (_, index) => start + index);
  return (
    <div
      ref={grid}
      class="card objects-grid"
      role="grid"
      tabIndex={0}
      aria-label={list.kind.resource}
      aria-rowcount={list.matching + 1}
      aria-activedescendant={indexes.includes(active) && rowAt(active) ? `row-${active}` : undefined}
      style={template}
      onScroll={({ currentTarget }) => setFirst(Math.floor(currentTarget.scrollTop / rowHeight))}
      onKeyDown={onKeyDown}
    >
      <div class="objects-row objects-head" role="row" aria-rowindex={1}>
        {columns.map((column) => (
          <Heading key={column.name} column={column} sort={sort} />
        ))}
      </div>
      <div class="objects-body" role="rowgroup" style={{ height: `${list.matching * rowHeight}px` }}>
        {indexes.map((index) => (
          <Row
            key={index}
            index={index}
            row={rowAt(index)}
            kind={list.kind.id}
            columns={columns}
            isActive={index === active}
          />
        ))}
      </div>
    </div>
  );
}

/** Rendered again only when it changes, and laid out independently of the others. */
function Row({
  index,
  row,
  kind,
  columns,
  isActive,
}: {
  index: number;
  row: ListRow | undefined;
  kind: string;
  columns: readonly Column[];
  isActive: boolean;
}) {
  const at = param('at');
  const content = useMemo(() => JSON.stringify(row), [row]);
  return useMemo(() => {
    const style = { top: `${index * rowHeight}px` };
    if (!row) return <div class="objects-row objects-pending" style={style} />;
    const href = addressHref({ ...row, kind });
    const linked =
      columns.find(({ name }) => name === 'Name') ?? columns.find(({ name }) => name === 'Reason') ?? columns[0];
    const open = ({ target }: MouseEvent) =>
      !(target as Element).closest('a') && getSelection()?.isCollapsed && navigate(href);
    return (
      <div
        id={`row-${index}`}
        class={`objects-row ${row.tone}`}
        style={style}
        role="row"
        aria-rowindex={index + 2}
        aria-selected={isActive}
        onClick={open}
      >
        {columns.map((column) => (
          <Cell
            key={column.name}
            name={column.name}
            text={column.text(row)}
            row={row}
            href={column === linked ? href : undefined}
          />
        ))}
      </div>
    );
  }, [content, columns, isActive, at]);
}

function Cell({ name, text, row, href }: { name: string; text: string; row: ListRow; href: string | undefined }) {
  const style =
    /^<\w+>$/.test(text) || name === 'Namespace'
      ? 'muted'
      : name === 'Status' || name === 'Type'
        ? 'objects-status'
        : undefined;
  return (
    <div role="gridcell" class={style} title={text.length > 20 ? text : undefined}>
      {href === undefined ? (
        text
      ) : (
        <a href={href} tabIndex={-1}>
          {row.tone !== 'none' && <Dot tone={row.tone} />}
          {text || row.name}
        </a>
      )}
    </div>
  );
}

function Heading({ column: { name, description }, sort }: { readonly column: Column; readonly sort: string }) {
  const order = sort === name ? 'ascending' : sort === `-${name}` ? 'descending' : undefined;
  const next = order === undefined ? name : order === 'ascending' ? `-${name}` : undefined;
  return (
    <div role="columnheader" aria-sort={order}>
      <button type="button" class="eyebrow" title={description} onClick={() => setParams({ sort: next })}>
        {name}
      </button>
    </div>
  );
}

function moveOf(key: string, page: number): number | undefined {
  const moves = {
    ArrowDown: 1,
    j: 1,
    ArrowUp: -1,
    k: -1,
    PageDown: page,
    PageUp: -page,
    End: Infinity,
    Home: -Infinity,
  };
  return moves[key as keyof typeof moves];
}

function columnsOf({ kind, columns }: ListWindow, isWide: boolean, hasNamespace: boolean): Column[] {
  const isShownAsDot = (name: string) => kind.id === 'events' && name === 'Type';
  const shown: Column[] = columns.flatMap((column, index) =>
    !isWide && (column.wide || isShownAsDot(column.name))
      ? []
      : { ...column, text: ({ cells }: ListRow) => cells[index] ?? '' },
  );
  if (hasNamespace) shown.splice(1, 0, { name: 'Namespace', description: '', text: ({ namespace }) => namespace });
  return shown;
}

const characterWidth = 7.5;
const columnWidthMax = 420;

/** Columns grow to fit the rows that were seen, and never shrink, so that scrolling does not move them. */
function useTemplate(columns: readonly Column[], rows: readonly ListRow[]) {
  const widths = useRef(new Map<string, number>()).current;
  return useMemo(() => templateOf(columns, rows, widths), [columns, rows]);
}

function templateOf(columns: readonly Column[], rows: readonly ListRow[], widths: Map<string, number>) {
  const tracks = columns.map(({ name, text }) => {
    const length = Math.max(
      name.length * 1.1 + 1,
      ...rows.map((row) => text(row).length + (name === 'Name' || name === 'Reason' ? 3 : 0)),
    );
    const width = Math.max(widths.get(name) ?? 0, Math.min(Math.ceil(length * characterWidth) + 28, columnWidthMax));
    widths.set(name, width);
    return { width, widthMin: Math.min(width, Math.max(160, width / 2)) };
  });
  return {
    '--columns': tracks.map(({ width, widthMin }) => `minmax(${widthMin}px, ${width}fr)`).join(' '),
    '--width': `${tracks.reduce((sum, { widthMin }) => sum + widthMin, 0)}px`,
  };
}
