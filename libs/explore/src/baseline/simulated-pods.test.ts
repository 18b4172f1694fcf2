import { expect, it } from '@jest/globals';
import type { ApiObject } from '@orrery/api/objects';
import { objectKey } from '../state/object-fields.ts';
import { simulatedPods } from './simulated-pods.ts';

function pod(owner: string, phase: string) {
  const [kind, name] = owner.split(' ');
  const metadata = { name, uid: name, ownerReferences: [{ kind, name }] };
  const spec = { containers: [{ image: `${name}:1` }] };
  const object = { kind: 'Pod', metadata, spec, status: { phase } } as unknown as ApiObject;
  return { key: objectKey(object), object };
}

const changes = [
  pod('Job load', 'Running'),
  pod('StatefulSet db', 'Running'),
  pod('Job backup-1800000000', 'Succeeded'),
  pod('Job load', 'Succeeded'),
];

it('names the Jobs that have completed during a step, but no scheduled one', async () => {
  expect(await simulatedPods({ operands: [] }, changes)).toEqual([
    { image: 'load:1', completedJob: 'load' },
    { image: 'db:1' },
  ]);
});

it('leaves out the pods that really run', async () => {
  const operands = [{ image: 'load', command: ['/bin/load'], directory: '/', env: {} }];
  expect(await simulatedPods({ operands }, changes)).toEqual([{ image: 'db:1' }]);
  expect(await simulatedPods({ operands: [], containers: 'runc' }, changes)).toEqual([]);
});
