import { expect, it } from '@jest/globals';
import { abandonedServices } from './abandoned-services.ts';

const fields = (values: Record<string, string>) => new Map(Object.entries(values));
const state = (selected: string, labels: string[], ready = 'true') =>
  new Map([
    ['Service shop/web', [fields({ 'spec.selector.app': selected })]],
    ['Pod shop/web-*', labels.map((app) => fields({ 'metadata.labels.app': app, 'status.ready': ready }))],
    ['Pod other/web', [fields({ 'metadata.labels.app': 'new', 'status.ready': 'true' })]],
  ]);

it.each([
  ['only its selector changes', state('new', ['old']), ['Service shop/web']],
  ['only the labels change', state('old', ['new']), ['Service shop/web']],
  ['both change', state('new', ['new']), []],
  ['the workload is scaled to zero', state('old', []), []],
  ['a pod is not ready', state('new', ['old'], 'false'), []],
])('judges a Service when %s', (_, after, abandoned) => {
  expect(abandonedServices(state('old', ['old']), after)).toEqual(abandoned);
});
