/** Runs the same scenarios on upstream's controllers and scheduler and on Orrery's, and reports the differences. See README.md. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { stopAllPrograms } from '../../bench/cluster/child-process.ts';
import { upstreamVersion } from '../run/servers.ts';
import { differences, outcomeOf } from './outcome.ts';
import { readRecord, writeRecord } from './record.ts';
import { runOnOrrery, runOnUpstream, type Snapshots } from './run-group.ts';
import { scenarioGroups } from './scenarios.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    record: { type: 'boolean', default: false },
    out: { type: 'string', default: 'dist/differential/controllers' },
  },
});
for (const signal of ['SIGINT', 'SIGTERM'])
  process.once(signal, () => stopAllPrograms().finally(() => process.exit(130)));

const print = (line: string) => process.stdout.write(`${line}\n`);
const groups = scenarioGroups(new RegExp(positionals.join('|')));
const scenarios = groups.flatMap((group) => group.scenarios);
if (scenarios.length === 0) throw new Error(`no scenario matches ${positionals.join(' or ')}`);
print(`Kubernetes ${upstreamVersion()}: ${scenarios.length} scenarios, in real time`);

const upstream = await runOnUpstream(groups).finally(stopAllPrograms);
const ours: Snapshots = {};
for (const group of groups) Object.assign(ours, await runOnOrrery(group));
mkdirSync(values.out, { recursive: true });
for (const [side, snapshots] of Object.entries({ upstream, ours }))
  writeFileSync(join(values.out, `${side}.json`), JSON.stringify(snapshots));

const record = readRecord();
let [agreeing, repeated] = [0, 0];
for (const { name, namespace } of scenarios) {
  const error = upstream[name]?.at(-1)?.error;
  if (error !== undefined) {
    print(`${name}: did not finish on upstream: ${error}`);
    continue;
  }
  const outcome = outcomeOf(upstream[name] ?? [], namespace);
  const recorded = record[name];
  if (report(`${name}: upstream (-) and Orrery (+)`, differences(outcome, outcomeOf(ours[name] ?? [], namespace))))
    agreeing++;
  if (recorded && report(`${name}: the record (-) and upstream (+)`, differences(recorded, outcome))) repeated++;
  record[name] = outcome;
}

/** True if there is nothing to report. */
function report(heading: string, lines: readonly string[]): boolean {
  if (lines.length > 0) print([heading, ...lines].join('\n  '));
  return lines.length === 0;
}

if (values.record)
  writeRecord(
    Object.fromEntries(scenarioGroups().flatMap((group) => group.scenarios.map(({ name }) => [name, record[name]]))),
  );
print(
  `Orrery has upstream's outcome in ${agreeing} of ${scenarios.length} scenarios; upstream repeated its record in ${repeated}`,
);
process.exitCode = agreeing === scenarios.length && (values.record || repeated === agreeing) ? 0 : 1;
