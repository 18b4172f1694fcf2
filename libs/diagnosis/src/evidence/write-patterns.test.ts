import { expect, it } from '@jest/globals';
import type { Cause, Change } from '@orrery/history';
import { writePatternOf } from './write-patterns.ts';

/** `a1 b2`: the user a creates it with 1 replica, and b sets 2. */
function writesOf(script: string): Change[] {
  const ref = { group: 'apps', resource: 'deployments', namespace: 'default', name: 'web' };
  return script.split(' ').map(([user, replicas], index) => ({
    ...ref,
    revision: index + 1,
    timeMs: index * 20_000,
    type: index === 0 ? 'ADDED' : 'MODIFIED',
    object: Buffer.from(JSON.stringify({ metadata: { uid: 'u' }, spec: { replicas } })),
    cause: { user, userAgent: '', controller: '' } as Cause,
  }));
}

it.each([
  ['two values in turn', 'a1 b2 a1 b2 a1 b2', 'fight'],
  ['an autoscaler that goes on to other values', 'a1 b2 a1 b3 a1 b2 a1 b2 b3 b4', 'fight'],
  ['a controller that undoes different values', 'a2 a3 b2 a4 b2 a5 b2', 'fight'],
  ['one correction', 'a1 b2 a1 b2', undefined],
  ['one writer', 'a1 a2 a1 a2 a1 a2 a1', undefined],
  ['two writers that count up', 'a1 b2 a3 b4 a5 b6 a7', undefined],
  ['a fight that a third writer ended', 'a1 b2 a1 b2 a1 b2 c3', undefined],
])('judges %s', (_, script, type) => {
  expect(writePatternOf(writesOf(script))?.type).toBe(type);
});

it("blames a loop on the operator, and not on Kubernetes' controller that answers it last", () => {
  const account = 'system:serviceaccount:kube-system:';
  const causes = [
    { user: `${account}shop`, controller: '' },
    { user: `${account}deployment-controller`, controller: 'deployment-controller' },
  ];
  const writes = writesOf('a1 '.repeat(120).trim()).map((write, index) => ({
    ...write,
    timeMs: index * 100,
    cause: { ...write.cause, ...causes[index % 2], delayedBy: '', triggers: [index] } as Cause,
  }));
  expect(writePatternOf(writes)).toMatchObject({ type: 'loop', writer: expect.stringContaining('shop') });
});
