import { useState } from 'preact/hooks';
import type { GraphMark, GraphMarks } from '../../src/diagnosis/graph-marks.ts';
import type { ApplicationGraph } from '../../src/objects/relations/application-graph.ts';
import type { PlacedNode } from '../../src/objects/relations/graph-layout.ts';
import { countText } from '../design/index.ts';
import { addressHref } from '../objects/links.ts';
import { Dot } from '../objects/status.tsx';
import { type ConnectedGroup, connectedGroups } from './connected-groups.ts';

interface DrawingProps {
  /** All nodes of the namespace. */
  readonly nodes: readonly PlacedNode[];
  readonly marks: GraphMarks;
}

const verbs = ['Routes to', 'Selects', 'Uses'];
/** The longest chain has an Ingress, a Service, a workload and its configuration. */
const columnsMax = 4;

export function Graph({ namespaces, omitted, unreadable, marks }: ApplicationGraph & Pick<DrawingProps, 'marks'>) {
  // Small cards fill the gaps between large ones, so healthy namespaces need a grid of their own to stay below.
  const { failing, healthy } = Object.groupBy(namespaces, ({ nodes }) =>
    failingShare(nodes, marks) > 0 ? 'failing' : 'healthy',
  );
  return (
    <>
      {Object.entries({ failing, healthy }).map(([health, cards]) => (
        <div key={health} class="graph-namespaces">
          {cards?.map(({ namespace, nodes }) => (
            <NamespaceCard key={namespace} namespace={namespace} nodes={nodes} marks={marks} />
          ))}
        </div>
      ))}
      {namespaces.length === 0 && <p class="card padded muted">No workloads here. They appear when you apply them.</p>}
      {omitted > 0 && (
        <p class="muted">Not drawn: {countText(omitted, 'more object')}. Choose a namespace, or use Objects.</p>
      )}
      {unreadable.length > 0 && <p class="muted">Could not be listed: {unreadable.join(', ')}.</p>}
    </>
  );
}

function NamespaceCard({ namespace, nodes, marks }: DrawingProps & { readonly namespace: string }) {
  const groups = connectedGroups(nodes).sort(
    (one, other) => failingShare(other.members, marks) - failingShare(one.members, marks),
  );
  const width = widthOf(groups);
  return (
    <section class="card graph-namespace" style={{ '--columns': String(width) }} aria-label={`Namespace ${namespace}`}>
      <h3 class="truncate">
        <span class="muted">Namespace</span> {namespace}
      </h3>
      <div class="graph">
        {groups.map((group) => (
          <Group key={group.members[0]?.key} {...group} nodes={nodes} marks={marks} />
        ))}
      </div>
    </section>
  );
}

/** A card has the columns of its widest group, and those of the groups that fit beside that one. */
function widthOf(groups: readonly ConnectedGroup[]): number {
  const widths = groups.map(({ columns }) => columns.length).sort((one, other) => other - one);
  return widths.reduce((sum, width) => (sum + width <= columnsMax ? sum + width : sum), 0);
}

function Group({ members, rows, columns, nodes, marks }: ConnectedGroup & DrawingProps) {
  const [pointedAt, point] = useState<string>();
  const edges = members.flatMap((from) => from.targets.map((index) => ({ from, to: nodes[index] ?? from })));
  return (
    <div class="graph-group" style={{ gridArea: `span ${rows.length} / span ${columns.length}` }}>
      {[...Map.groupBy(edges, ({ from }) => columns.indexOf(from.column))].map(([column, leaving]) => (
        <svg
          key={column}
          style={{ gridColumn: `${column + 1} / span 1` }}
          viewBox={`0 0 1 ${rows.length}`}
          preserveAspectRatio="none"
          aria-hidden="true"
        >
          {leaving.map(({ from, to }) => (
            <path
              key={`${from.key} ${to.key}`}
              class={pointedAt === from.key || pointedAt === to.key ? 'is-pointed-at' : undefined}
              d={edgePath(rows.indexOf(from.row), rows.indexOf(to.row))}
            />
          ))}
        </svg>
      ))}
      {members.map((node) => {
        const mark = marks[node.key];
        const { tone, status } = markedStatus(node, mark);
        return (
          <a
            key={node.key}
            class={`graph-node ${tone} ${node.isMissing ? 'is-missing' : ''}`}
            style={{ gridArea: `${rows.indexOf(node.row) + 1} / ${columns.indexOf(node.column) + 1}` }}
            href={addressHref(node)}
            title={[descriptionOf(node, nodes), mark?.sentence].filter(Boolean).join('\n')}
            onPointerEnter={() => point(node.key)}
            onPointerLeave={() => point(undefined)}
            onFocus={() => point(node.key)}
            onBlur={() => point(undefined)}
          >
            <span class="graph-name">
              {tone !== 'none' && <Dot tone={tone} />}
              <b class="truncate">{node.name}</b>{' '}
              <span class="muted truncate">{node.kindName.replace('PersistentVolumeClaim', 'PVC')}</span>
            </span>
            {status !== '' && <span class="truncate graph-status">{status}</span>}
          </a>
        );
      })}
    </div>
  );
}

function failingShare(nodes: readonly PlacedNode[], marks: GraphMarks): number {
  return nodes.filter(({ key, tone }) => tone === 'bad' || key in marks).length / nodes.length;
}

/** The diagnosis replaces a status that does not show the failure, such as `Pending`. */
function markedStatus(node: PlacedNode, mark: GraphMark | undefined): Pick<PlacedNode, 'tone' | 'status'> {
  return mark && node.tone !== 'bad' ? { tone: 'bad', status: mark.text } : node;
}

/** The path crosses the gap between two columns, which is one unit wide. */
function edgePath(fromRow: number, toRow: number): string {
  const [start, end] = [fromRow + 0.5, toRow + 0.5];
  return `M0 ${start}C0.5 ${start} 0.5 ${end} 1 ${end}`;
}

/** The edges in words, for screen readers too. */
function descriptionOf({ kindName, name, status, column, targets }: PlacedNode, nodes: readonly PlacedNode[]): string {
  const names = targets.map((index) => `${nodes[index]?.kindName} ${nodes[index]?.name}`).join(', ');
  return [`${kindName} ${name}`, status, names && `${verbs[column]} ${names}`].filter(Boolean).join('. ');
}
