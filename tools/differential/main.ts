/** Sends the same requests to kube-apiserver and to Orrery, and reports the differences. See README.md. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { stopAllPrograms } from '../bench/cluster/child-process.ts';
import { Agreement } from './compare/agreement.ts';
import { causesText } from './compare/causes.ts';
import { type Comparison, compareCases } from './compare/comparison.ts';
import { upstreamBugs } from './compare/upstream-bugs.ts';
import { recordedRun, SuiteRecord } from './record/record.ts';
import { runScripts } from './run/run-scripts.ts';
import { startOrrery, upstreamVersion } from './run/servers.ts';
import { suites } from './suites/suites.ts';
import { upstreamResults } from './upstream-results.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seed: { type: 'string', default: '1' },
    scale: { type: 'string', default: '1' },
    out: { type: 'string', default: 'dist/differential' },
    record: { type: 'boolean', default: false },
    'no-cache': { type: 'boolean', default: false },
  },
});
for (const signal of ['SIGINT', 'SIGTERM'])
  process.once(signal, () => stopAllPrograms().finally(() => process.exit(130)));

const print = (line: string) => process.stdout.write(`${line}\n`);
const pattern = new RegExp(positionals.join('|'));
const { seed, scale } = values.record ? recordedRun : { seed: values.seed, scale: Number(values.scale) };
if (!(scale > 0)) throw new Error(`--scale must be a positive number, not ${values.scale}`);
const version = upstreamVersion();
const [all, withoutBugs] = [new Agreement(), new Agreement()];
const rows = new Map<string, Agreement>();
const differing: Comparison[] = [];
const exempted: string[] = [];
const unfinished: string[] = [];

for (const suite of suites) {
  const scripts = suite.scripts(scale, true).filter(({ name }) => pattern.test(`${suite.name}/${name}`));
  if (scripts.length === 0) continue;
  if (values.record && scripts.length < suite.scripts(scale).length)
    throw new Error(`--record takes whole suites, such as '^${suite.name}/'`);
  const record = values.record ? new SuiteRecord(suite.name) : undefined;
  const run = { suite, scripts, seed };
  const row = new Agreement();
  rows.set(suite.name, row);
  const upstreamResultOf = await upstreamResults(run, `${version} ${scale}`, !values['no-cache']);
  await runScripts(run, startOrrery, (script, ours) => {
    const name = `${suite.name}/${script.name}`;
    const upstream = upstreamResultOf(script);
    for (const [server, { error }] of Object.entries({ upstream, ours }))
      if (error !== undefined) unfinished.push(`${name} did not finish on ${server}: ${error.slice(0, 1500)}`);
    for (const comparison of compareCases(name, upstream.cases, ours.cases)) {
      count(comparison, row);
      record?.add(comparison);
    }
  });
  if (unfinished.length === 0) record?.write();
}
if (rows.size === 0) throw new Error(`no script matches ${pattern}`);

function count(comparison: Comparison, row: Agreement): void {
  const differs = comparison.differences.length > 0;
  const bug = differs && upstreamBugs.find(({ explains }) => explains(comparison));
  for (const agreement of bug ? [row, all] : [row, all, withoutBugs]) agreement.add(comparison);
  if (bug) exempted.push(bug.name);
  else if (differs) differing.push(comparison);
}

mkdirSync(values.out, { recursive: true });
writeFileSync(join(values.out, 'causes.txt'), causesText(differing));
writeFileSync(
  join(values.out, 'cases.jsonl'),
  differing.map((comparison) => `${JSON.stringify(comparison)}\n`).join(''),
);
print(`kube-apiserver ${version}, seed ${seed}, scale ${scale}\n`);
print(Agreement.table(rows.set('all', all).set("without upstream's bugs", withoutBugs)));
for (const [name, { length }] of Map.groupBy(exempted, String)) print(`upstream's bug: ${name} (${length})`);
for (const line of unfinished) print(line);
print(`${differing.length} differing cases: causes.txt and cases.jsonl in ${values.out}`);
process.exitCode = withoutBugs.meetsTargets && unfinished.length === 0 ? 0 : 1;
