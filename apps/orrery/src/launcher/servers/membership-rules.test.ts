import { expect, it } from '@jest/globals';
import { PROTOCOL_VERSION } from '@orrery/bus';
import type { Server, ServerList } from '../../data-directory/server-list.ts';
import { admissionProblem, natsProblem, removalProblem, withApplicant, withState } from './membership-rules.ts';

const server = (number: number): Server => ({
  number,
  node: `s${number}`,
  address: `192.0.2.${number}`,
  state: 'member',
});
const listOf = (count: number): ServerList => ({
  generation: 1,
  lastNumber: count,
  servers: Array.from({ length: count }, (_, index) => server(index + 1)),
});
const applicant = { node: 'new', address: '192.0.2.9', joinId: 'a', protocolVersion: PROTOCOL_VERSION, nowMs: 0 };
const problemOf = (change: object, list = listOf(3)) =>
  admissionProblem({ ...applicant, ...change }, { list, nodes: new Map([['worker', ['192.0.2.7']]]), nowMs: 0 });

it.each([
  [{ nowMs: 60_000 }, /60 s ahead of .*set-ntp/],
  [{ nowMs: -11_000 }, /11 s behind/],
  [{ protocolVersion: PROTOCOL_VERSION + 2 }, /protocol version .*install/],
  [{ node: 's2' }, /host remove s2.*--node-name/],
  [{ node: 'worker' }, /host remove worker/],
  [{ address: '192.0.2.3' }, /host remove s3.*--node-ip/],
  [{ address: '192.0.2.7' }, /host remove worker/],
])('a server with %j is rejected with the cure', (change, message) => {
  expect(problemOf(change)).toMatch(message);
});

it('a fifth server is admitted, and no sixth', () => {
  expect(problemOf({}, listOf(4))).toBeUndefined();
  expect(problemOf({}, listOf(5))).toContain('at most 5');
});

it('only the same directory repeats a join, and only until it is a member', () => {
  const joining = withApplicant(listOf(4), applicant, 'r');
  expect(problemOf({}, joining)).toBeUndefined();
  expect(withApplicant(joining, applicant, 'other')).toEqual(joining);
  expect(problemOf({ joinId: 'b' }, joining)).toContain('has a node new already');
  expect(problemOf({}, withState(joining, 5, 'member'))).toContain('host remove new');
});

it('a cluster that grows again reuses neither a number nor its routes', () => {
  const shrunk = withState(withApplicant(listOf(1), applicant, 'first'), 2, 'removed');
  expect(withApplicant(shrunk, applicant, 'second')).toMatchObject({
    routeId: 'second',
    servers: [{ number: 1 }, { number: 3 }],
  });
});

it.each([
  [2, [1, 2], true],
  [3, [2, 3], true],
  [3, [1, 2], false],
  [4, [1, 2, 3], false],
  [5, [1, 2, 3, 4], true],
  [5, [2, 3, 4], true],
  [5, [1, 2, 3], false],
])('of %i servers with %j healthy, the first may be removed: %s', (count, healthy, isAllowed) => {
  expect(removalProblem(listOf(count), server(1), healthy)).toEqual(
    isAllowed ? undefined : expect.stringContaining('would break the quorum'),
  );
});

it.each([
  ['nats-server: v2.9.25', false],
  ['nats-server: v2.10.7', false],
  ['nats-server: v2.10.27', true],
  ['nats-server: v2.15.0-RC.1', true],
  ['', false],
])('"%s" is recent enough for several servers: %s', (output, isRecent) => {
  expect(natsProblem(output, 'here') === undefined).toBe(isRecent);
});
