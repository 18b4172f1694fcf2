import { expect, it } from '@jest/globals';
import { faultIds } from '@orrery/chaos';
import { clientFaults } from './client-faults.ts';
import { generatePlan } from './generate-plan.ts';
import { machineFaults } from './machine-faults.ts';

it('the catalogue lists every fault of the simulator', () => {
  expect(Object.keys({ ...machineFaults, ...clientFaults }).sort()).toEqual(faultIds('simulator').sort());
});

it('a plan leaves a fault out under any of its names', () => {
  const actions = (without: string[]) => generatePlan(3, { without }).map(({ action }) => action);
  expect(actions([])).toContain('clock-skew');
  expect(actions(['clock'])).not.toContain('clock-skew');
});
