import { byName } from '../../src/names/by-name.ts';
import type { Flow, Picture } from '../../src/orrery/picture.ts';

/** In the coordinates of the drawing, whose centre is 0, 0. */
export interface Point {
  readonly x: number;
  readonly y: number;
}

/** A quadratic Bézier curve. */
export interface Curve {
  readonly from: Point;
  readonly via: Point;
  readonly to: Point;
}

export interface Place extends Point {
  readonly radius: number;
  /** Of a replica that shares its place with the others of its service: its position among them, and its distance from their middle. */
  readonly inRow?: { readonly index: number; readonly offset: number };
}

export const drawing = { width: 920, height: 740 } as const;
/** The orbits are circles that are seen from above at an angle. */
export const tilt = 0.79;
export const orbits = { raft: 66, api: 152, services: 268, nodes: 384, rim: 456 } as const;

/** With more instances, as on several servers, their names would overlap: the replicas of each service then form a row. */
const servicesSpreadMax = 16;
const rowPitch = 24;

const turn = 2 * Math.PI;
/** Where clients are. */
const corners = [
  { x: -385, y: -322 },
  { x: 385, y: -322 },
  { x: -385, y: 322 },
];
/** NATS carries the traffic of all orbits, so it has the corner that is left. */
const brokerCorner = { x: 375, y: 316 };
/** The line of the first client should not seem to come from a service. */
const clientAngles = corners.slice(0, 1).map(({ x, y }) => Math.atan2(y / tilt, x));

export function onOrbit(orbit: number, angle: number): Point {
  return { x: orbit * Math.cos(angle), y: orbit * tilt * Math.sin(angle) };
}

/** Where each body is, by the name that flows have for it. The same bodies always get the same places. */
export function placeBodies({ instances, brokers = [], nodes, belt, clients }: Picture): Map<string, Place> {
  const places = new Map<string, Place>();
  const spread = (ids: readonly string[], orbit: number, radius: number, first: number): number[] =>
    ids.map((id, index) => {
      const angle = first + (turn * index) / ids.length;
      places.set(id, { ...onOrbit(orbit, angle), radius });
      return angle;
    });
  const idsOf = (isWanted: (service: string) => boolean): string[] =>
    instances.filter(({ service }) => isWanted(service)).map(({ unit }) => `instance/${unit}`);

  const members = idsOf((service) => service === 'storage');
  if (members.length === 1) spread(members, 0, 34, 0);
  else spread(members, orbits.raft + (members.length > 3 ? 16 : 0), members.length > 3 ? 13 : 17, -turn / 4);
  const apiAngles = spread(
    idsOf((service) => service === 'apiserver'),
    orbits.api,
    17,
    turn / 4,
  );
  const replicas = instances.filter(({ service }) => service !== 'storage' && service !== 'apiserver');
  const rows = [
    ...Map.groupBy(replicas, (one) => (replicas.length > servicesSpreadMax ? one.service : one.unit)).values(),
  ].map((row) => row.map(({ unit }) => `instance/${unit}`).sort(byName));
  const services = rows.map(([first = '']) => first);
  const serviceAngles = spread(
    services,
    orbits.services,
    13,
    clearestStart(services.length, [...apiAngles, ...clientAngles], -turn * 0.45),
  );
  const brokerRow = brokers.map(({ unit }) => `broker/${unit}`).sort(byName);
  for (const id of brokerRow) places.set(id, { ...brokerCorner, radius: 13 });
  for (const row of [...rows, brokerRow].filter(({ length }) => length > 1)) {
    const { x = 0, y = 0 } = places.get(row[0] ?? '') ?? {};
    for (const [index, id] of row.entries()) {
      const offset = (index - (row.length - 1) / 2) * rowPitch;
      places.set(id, { x: x + offset, y, radius: 9, inRow: { index, offset } });
    }
  }
  const outer = [...nodes.map(({ name }) => `node/${name}`), ...(belt ? ['belt'] : [])];
  spread(outer, orbits.nodes, 18, clearestStart(outer.length, [...apiAngles, ...serviceAngles], -turn * 0.08));
  for (const [index, corner] of corners.entries()) {
    if (index < clients.length) places.set(`client/${clients[index]}`, { ...corner, radius: 7 });
  }
  return places;
}

/** The first angle of `count` evenly spread bodies whose spokes pass the inner bodies at the greatest distance. */
function clearestStart(count: number, taken: readonly number[], preferred: number): number {
  const clearanceOf = (first: number): number => {
    const angles = Array.from({ length: count }, (_, index) => first + (turn * index) / count);
    const gaps = angles.flatMap((angle) => taken.map((other) => Math.acos(Math.cos(angle - other))));
    return Math.min(0.35, ...gaps);
  };
  const candidates = Array.from({ length: 24 }, (_, step) => preferred + (turn * step) / 24 / Math.max(1, count));
  return candidates.reduce((best, one) => (clearanceOf(one) > clearanceOf(best) + 1e-6 ? one : best));
}

/** Curves bend to their right, so that the two directions between two bodies stay apart. */
export function curveOf(flow: Flow, places: ReadonlyMap<string, Place>): Curve | undefined {
  const from = endOf(flow.from, flow.to, places);
  const to = endOf(flow.to, flow.from, places);
  if (!from || !to) return undefined;
  const [dx, dy] = [to.x - from.x, to.y - from.y];
  const length = Math.hypot(dx, dy);
  if (length < 1) return undefined;
  const bend = Math.min(22, length * 0.16) / length;
  return { from, to, via: { x: (from.x + to.x) / 2 - dy * bend, y: (from.y + to.y) / 2 + dx * bend } };
}

/** API servers share their subject, so a request goes to their orbit and not to one of them. */
function endOf(id: string, otherId: string, places: ReadonlyMap<string, Place>): Point | undefined {
  if (id === 'storage') return { x: 0, y: 0 };
  if (id !== 'api') return places.get(id);
  const other = places.get(otherId);
  return onOrbit(orbits.api, other ? Math.atan2(other.y / tilt, other.x) : turn / 4);
}

/** The arm that carries a body, from the orbit of the API. */
export function armOf({ x, y }: Point): string {
  const foot = onOrbit(orbits.api, Math.atan2(y / tilt, x));
  return `M${foot.x} ${foot.y}L${x} ${y}`;
}

export function pointOn({ from, via, to }: Curve, share: number): Point {
  const [a, b, c] = [(1 - share) ** 2, 2 * share * (1 - share), share ** 2];
  return { x: a * from.x + b * via.x + c * to.x, y: a * from.y + b * via.y + c * to.y };
}

export function pathOf({ from, via, to }: Curve): string {
  return `M${from.x} ${from.y}Q${via.x} ${via.y} ${to.x} ${to.y}`;
}
