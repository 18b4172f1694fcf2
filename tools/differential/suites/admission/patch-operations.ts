import type { Dice } from '../../run/dice.ts';
import type { JsonRecord } from '../../run/json-path.ts';

export const mutatedSubjects = ['configMap', 'pod', 'deployment', 'widget'] as const;

export type MutatedSubject = (typeof mutatedSubjects)[number];

/** By path: values that a mutator might put there, rightly or not. */
type Targets = Readonly<Record<string, readonly unknown[]>>;

const sidecar = { name: 'proxy', image: 'example.org/proxy' };
const common: Targets = {
  '/metadata/labels/tier': ['web', 'not valid', true],
  '/metadata/labels/example.org~1tier': ['web'],
  '/metadata/labels/example.org/tier': ['web'],
  '/metadata/annotations': [{ injected: 'yes' }, { port: 80 }],
  '/metadata/annotations/injected': ['yes'],
  '/metadata/name': ['renamed', 'Not Valid'],
  '/metadata/namespace': ['default', ''],
  '/metadata/finalizers': [['example.org/keep'], 'example.org/keep'],
  '/metadata/finalizers/-': ['example.org/keep'],
  '/metadata/generation': [7],
  '/metadata/uid': ['17'],
  '/metadata/creationTimestamp': ['2020-01-01T00:00:00Z', 'today'],
  '/metadata/managedFields': [[], [{ manager: 'webhook' }]],
  '/metadata/label': [{ a: 'b' }],
  'metadata/labels/tier': ['web'],
  '/kind': ['Other'],
  '/apiVersion': ['v9'],
};
const targets: Record<MutatedSubject, Targets> = {
  configMap: {
    '/data/colour': ['red', 'blau — grün', 1],
    '/data/a b': ['c'],
    '/data': [{ a: 'b' }],
    '/immutable': [true, 'true'],
    '/binaryData': [{ a: 'YQ==' }, { a: 'plain text' }],
  },
  pod: {
    '/spec/containers/-': [sidecar, [sidecar], { name: 'web' }],
    '/spec/containers/0': [sidecar],
    '/spec/containers/2': [sidecar],
    '/spec/containers/web/image': ['mirror/web'],
    '/spec/containers/0/image': ['mirror/web'],
    '/spec/containers/0/env': [[{ name: 'A', value: 'b' }], [{ name: 'A', value: 1 }]],
    '/spec/containers/0/env/-': [{ name: 'A' }],
    '/spec/containers/0/resources/limits': [{ cpu: '0.5' }, { memory: '1GB' }, { cpu: 1 }],
    '/spec/initContainers': [[sidecar], sidecar],
    '/spec/securityContext/runAsUser': [1000, '1000', -1],
    '/spec/priorityClassName': ['absent', 'system-node-critical'],
    '/spec/serviceAccountName': ['absent'],
    '/status/phase': ['Running'],
  },
  deployment: {
    '/spec/replicas': [2, 5, -1, '3', 1.5],
    '/spec/Replicas': [3],
    '/spec/strategy': [{ type: 'Recreate' }],
    '/spec/strategy/type': ['Recreate'],
    '/spec/template/metadata/labels/app': ['other'],
    '/spec/template/spec/containers/-': [sidecar],
    '/status/replicas': [1],
  },
  widget: {
    '/spec/replicas': [2, 11, '3'],
    '/spec/colour': ['blue', null],
    '/spec/tags': [null, ['c']],
    '/spec/tags/-1': ['c'],
    '/spec/unknown': [1],
    '/spec': [{}],
    '/input': [{ a: null }],
    '/status': [{ replicas: 1 }],
  },
};

/** One or two operations of a JSON patch. */
export function patchOperations(dice: Dice, subject: MutatedSubject): JsonRecord[] {
  return Array.from({ length: dice.chance(0.2) ? 2 : 1 }, () => {
    const known = dice.chance(0.4) ? common : targets[subject];
    const [path, values] = dice.pick(Object.entries(known));
    const op = dice.chance(0.65)
      ? 'add'
      : dice.pick(['replace', 'replace', 'remove', 'remove', 'test', 'copy', 'move', 'Add']);
    if (op === 'copy' || op === 'move') return { op, path, from: dice.pick(['/metadata/name', '/spec/absent']) };
    return op === 'remove'
      ? { op, path }
      : { op, path, value: dice.pick(dice.chance(0.1) ? [null, undefined, '', {}, []] : values) };
  });
}
