import { beforeAll, describe, expect, it } from '@jest/globals';
import { differences, outcomeOf } from './outcome.ts';
import { readRecord } from './record.ts';
import { runOnOrrery, type Snapshots } from './run-group.ts';
import { scenarioGroups } from './scenarios.ts';

const record = readRecord();

describe.each(scenarioGroups())("upstream's recorded outcome, on the $name cluster", (group) => {
  let snapshots: Snapshots;
  beforeAll(async () => {
    snapshots = await runOnOrrery(group);
  });

  it.each(group.scenarios.map(({ name, namespace }) => [name, namespace]))('%s', (name, namespace) => {
    const recorded = record[name];
    if (recorded === undefined) throw new Error('not recorded: run `npm run differential:controllers -- --record`');
    expect(differences(recorded, outcomeOf(snapshots[name] ?? [], namespace))).toEqual([]);
  });
});
