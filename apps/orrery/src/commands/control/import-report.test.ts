import { expect, it } from '@jest/globals';
import { importReportLines } from './import-report.ts';

it.each([
  [1, 2, 'imported 1 node and 2 pods'],
  [0, 1, 'imported 0 nodes and 1 pod'],
])('counts %d nodes and %d pods', (nodes, pods, line) => {
  const details = { objects: 3, changes: {}, invalid: [], unanswerable: [], sourceVersion: undefined };
  expect(importReportLines({ ...details, nodes, pods, kubernetesVersion: '1.36' })[0]).toBe(line);
});
