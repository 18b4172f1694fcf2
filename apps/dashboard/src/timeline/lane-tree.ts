import { byName } from '../names/by-name.ts';
import type { Lane, LaneIndex, State } from './lane-index.ts';
import type { LaneFilter } from './protocol.ts';

export interface LaneRow {
  readonly lane: Lane;
  /** Those of the window. The first may have begun before it. */
  readonly states: readonly State[];
  depth: number;
  folded: number;
}

interface Branch extends LaneRow {
  readonly dependents: Branch[];
  /** It or a dependent. */
  hasFailed: boolean;
}

const dependentsMax = 12;
const depthMax = 8;
/** They repeat what their Service or workload shows, so they appear only when their kind is chosen. */
const derivedKinds = new Set(['Endpoints', 'EndpointSlice', 'ControllerRevision', 'IPAddress']);

/** The lanes that match between two revisions, each below its owners. Those that have failed come first. */
export function laneTree(index: LaneIndex, filter: LaneFilter, from: number, to: number) {
  const branches = new Map<Lane, Branch>();
  const roots: Branch[] = [];
  const words = filter.search.toLowerCase().split(/\s+/).filter(Boolean);
  let matches = 0;
  for (const lane of index.lanes.values()) {
    const path = pathTo(index, lane);
    if (!isSelected(lane, path, filter, words)) continue;
    const states = statesBetween(lane, from, to);
    const hasFailed = states.some(({ shown }) => shown?.tone === 'bad');
    if (filter.failing ? !hasFailed : !states.some(({ shown }) => shown)) continue;
    matches++;
    let siblings = roots;
    for (const [depth, step] of path.entries()) {
      let branch = branches.get(step);
      if (!branch) {
        branch = { lane: step, states: statesBetween(step, from, to), depth, folded: 0, dependents: [], hasFailed };
        branches.set(step, branch);
        siblings.push(branch);
      }
      branch.hasFailed ||= hasFailed;
      siblings = branch.dependents;
    }
  }
  return { matches, rows: roots.sort(byInterest).flatMap((root) => rowsOf(root, filter.owner)) };
}

/** From its topmost owner down. A lane whose owners form a cycle, or too long a chain, stands alone. */
function pathTo(index: LaneIndex, lane: Lane): Lane[] {
  const path = [lane];
  for (let owner = index.ownerOf(lane); owner; owner = index.ownerOf(owner))
    if (path.unshift(owner) > depthMax) return [lane];
  return path;
}

function isSelected(lane: Lane, path: readonly Lane[], filter: LaneFilter, words: readonly string[]): boolean {
  return (
    (filter.system || !lane.isSystem) &&
    (filter.namespace === '' || filter.namespace === lane.ref.namespace) &&
    (filter.kind === '' ? !derivedKinds.has(lane.kind) : filter.kind === lane.kind) &&
    (filter.owner === '' || path.some(({ id }) => id === filter.owner)) &&
    words.every((word) => path.some(({ kind, ref }) => `${kind}/${ref.name}`.toLowerCase().includes(word)))
  );
}

function statesBetween({ states }: Lane, from: number, to: number): State[] {
  const indexAt = (at: number) => states.findLastIndex(({ revision }) => revision <= at);
  return states.slice(Math.max(0, indexAt(from)), indexAt(to) + 1);
}

function rowsOf(branch: Branch, unfolded: string): LaneRow[] {
  const { lane, dependents } = branch;
  const newestFirst = (one: Branch, other: Branch) => beginOf(other) - beginOf(one);
  const shown = dependents
    .sort((one, other) => Number(other.hasFailed) - Number(one.hasFailed) || newestFirst(one, other))
    .slice(0, lane.id === unfolded ? undefined : dependentsMax)
    .sort((one, other) => newestFirst(other, one));
  branch.folded = dependents.length - shown.length;
  return [branch, ...shown.flatMap((dependent) => rowsOf(dependent, unfolded))];
}

function beginOf({ lane }: Branch): number {
  return lane.states[0]?.revision ?? 0;
}

function byInterest(one: Branch, other: Branch): number {
  const [a, b] = [one.lane.ref, other.lane.ref];
  return rankOf(one) - rankOf(other) || byName(a.namespace, b.namespace) || byName(a.name, b.name);
}

function rankOf({ hasFailed, dependents, lane, states }: Branch): number {
  if (hasFailed) return 0;
  if (states.at(-1)?.shown?.tone === 'busy') return 1;
  if (dependents.length > 0 || lane.kind === 'Pod') return 2;
  return lane.ref.namespace === '' ? 4 : 3;
}
