import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import type { UpOptions } from '../command-line/command-line.ts';
import { chooseContainers } from './container-choice.ts';

const root = mkdtempSync(join(tmpdir(), 'orrery-choice-'));
afterAll(() => rmSync(root, { recursive: true }));

it.each([
  ['auto', 5, 'runc', 'runc'],
  ['auto', 6, 'simulated', 'simulated'],
  ['auto', 50, 'runc', 'simulated'],
  ['auto', 3, 'simulated', 'simulated'],
  ['auto', 1, 'simulated', 'runc'],
  ['runc', 6, 'simulated', 'runc'],
])('--containers %s --nodes %d in a folder that was %s is %s', (containers, nodes, before, chosen) => {
  writeFileSync(join(root, 'cluster.json'), JSON.stringify({ containers: before, nodes: 3 }));
  expect(chooseContainers({ bus: 'nats', containers, nodes } as UpOptions, () => {}, root)).toBe(chosen);
});
