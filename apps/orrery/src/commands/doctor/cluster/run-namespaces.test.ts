import { expect, it } from '@jest/globals';
import type { Namespace } from '@orrery/api/objects';
import { abandonedNamespaces, runNamespace } from './run-namespaces.ts';

function run(name: string, host: string, processId: number, time: string): Namespace {
  const { metadata } = runNamespace(name, { host, processId });
  return { metadata: { ...metadata, creationTimestamp: `2030-01-01T${time}:00Z` } } as Namespace;
}

it('takes a run for abandoned only if its process is known to be gone, or if it is too old', () => {
  const own = run('own', 'here', 1, '12:00');
  const others = [
    run('running', 'here', 2, '11:59'),
    run('killed', 'here', 3, '11:59'),
    run('elsewhere', 'there', 3, '11:55'),
    run('old', 'there', 2, '11:49'),
  ];
  expect(abandonedNamespaces([own, ...others], own, (processId) => processId < 3)).toEqual(['killed', 'old']);
});
