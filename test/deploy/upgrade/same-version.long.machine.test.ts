/** @needs kubectl */
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { repository, succeeded } from '../../support/orrery-command.ts';
import { TestMachine } from '../../support/test-machine.ts';
import { noLosses } from '../../support/writers.ts';
import { containers, exampleCluster, underLoad } from './example-under-load.ts';

let machine: TestMachine;

beforeEach(async () => {
  machine = new TestMachine();
  await machine.start();
});
afterEach(() => machine.remove(), 60_000);

async function processIds(): Promise<Map<string, number>> {
  const units: { instance: string; processId: number }[] = JSON.parse(
    succeeded(await machine.orrery('status', '--json')),
  );
  return new Map(units.map(({ instance, processId }) => [instance, processId]));
}

// From this version to itself: the long test beside it builds the last release, which needs the history and minutes.
it('replaces the process of every service under load, and loses no write and no container', async () => {
  const url = await exampleCluster(machine, join(repository, 'apps/orrery/bin/orrery.js'), '--processes');
  const [containersBefore, idsBefore] = [await containers(machine), await processIds()];
  const build = succeeded(await machine.orrery('version'))
    .replace('orrery', '')
    .trim();

  const report = await underLoad(machine, url, async () => {
    expect(succeeded(await machine.orrery('upgrade'))).toContain(`upgraded from ${build} to ${build} in `);
  });

  expect(report).toMatchObject({ losses: noLosses, pages: { failed: 0 } });
  expect(Math.min(report.acknowledged, report.pages.fetched)).toBeGreaterThan(0);
  expect(containersBefore).toHaveLength(3);
  expect(await containers(machine)).toEqual(containersBefore);
  const ids = await processIds();
  expect([...ids.keys()]).toEqual([...idsBefore.keys()]);
  expect([...ids].filter(([instance, id]) => id === idsBefore.get(instance))).toEqual([]);
}, 400_000);
