/**
 * @needs go, haproxy, curl, mkfs.ext4, losetup, perl
 * @ordered
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { cellFindings, cellLine, type Matrix, type MatrixCell, needsAttention, plannedCount } from '@orrery/chaos';
import { HostCluster } from './harness/host-cluster.ts';
import { HostNetwork } from './harness/host-network.ts';
import { Load } from './load/load.ts';
import { buildMatrixCluster } from './matrix/matrix-cluster.ts';

const sweepTimeoutMs = 2 * 3_600_000;
jest.setTimeout(sweepTimeoutMs);

const { ORRERY_MATRIX_SERVICES: services, ORRERY_MATRIX_FAULTS: faults, ORRERY_TEST_REPORTS: kept } = process.env;
const network = new HostNetwork(4);
const cluster = new HostCluster(network);
const load = new Load(cluster);
const reports = resolve(kept ?? cluster.client.folder);
let matrix: Matrix;
let exitCode: number | null;

const described = (cell: MatrixCell) => [cellLine(cell), ...cellFindings(cell)].join('\n  ');
const cellsWhere = (test: (cell: MatrixCell) => boolean) => matrix.cells.filter(test).map(described);

beforeAll(async () => {
  await network.start();
  await buildMatrixCluster(cluster, load);
  mkdirSync(reports, { recursive: true });
  const subset = [...(services?.split(',') ?? []), faults ? `--faults=${faults}` : '--all-faults'];
  const script = 'orrery chaos sweep "$@" --json --report "$0/matrix.html" 2> "$0/matrix.log"';
  const outcome = await network.host(1).run(['bash', '-c', script, reports, ...subset], '', sweepTimeoutMs);
  if (outcome.stdout === '') throw new Error(await network.host(1).shell('cat "$1/matrix.log"', reports));
  writeFileSync(join(reports, 'matrix.json'), outcome.stdout);
  matrix = JSON.parse(outcome.stdout);
  exitCode = outcome.exitCode;
  // A missed aim is reported, and fails no test.
  for (const text of cellsWhere(needsAttention)) process.stderr.write(`${text}\n`);
});
afterAll(() => cluster.remove());

it('every cell runs, with all probes', () => {
  expect([matrix.endedEarly, matrix.cells.length]).toEqual([undefined, plannedCount(matrix)]);
  expect(cellsWhere(({ stops }) => Object.values(stops).includes(null))).toEqual([]);
  expect(cellsWhere(({ rejection }) => rejection !== undefined)).toEqual([]);
});

it("nothing is lost, also by the journal of the user's service", async () => {
  expect(cellsWhere(({ lost }) => lost !== 'no')).toEqual([]);
  await load.verifyHandled();
});

it('why names the instance or its host within 30 seconds, wherever users would notice', () => {
  expect(cellsWhere(({ outcome, naming }) => outcome === 'unnamed' || naming.state === 'not measured')).toEqual([]);
});

it('why blames no healthy instance', () => {
  expect(cellsWhere(({ blames }) => blames.length > 0)).toEqual([]);
});

it('the command exits with 0', () => {
  expect(exitCode).toBe(0);
});
