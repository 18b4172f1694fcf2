/** Runs generated charts on upstream's node, on real containers and on simulated pods, and compares how their pods end. See README.md. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { findProgram } from '@orrery/runtime';
import type { Outcome } from '../controllers/outcome.ts';
import { writeRecord } from '../controllers/record.ts';
import { upstreamVersion } from '../run/servers.ts';
import { outcomeOf } from './compare/outcome.ts';
import { type Verdict, verdictOf } from './compare/verdict.ts';
import { recorded } from './recorded.ts';
import { generateScenarios, type Scenario } from './scenarios/scenarios.ts';
import { runWithContainers } from './sides/container-sides.ts';
import { batchSize, type Observations } from './sides/run-stages.ts';
import { runSimulated } from './sides/simulated-side.ts';
import { upstreamPrograms } from './sides/upstream-side.ts';

const realAgreementMin = 0.99;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seed: { type: 'string', default: recorded.seed },
    count: { type: 'string', default: String(recorded.count) },
    run: { type: 'string', default: 'upstream,real,simulated' },
    record: { type: 'boolean', default: false },
    out: { type: 'string', default: 'dist/differential/nodes' },
  },
});
const print = (line: string) => process.stdout.write(`${line}\n`);
const filter = new RegExp(positionals.join('|'));
const scenarios = generateScenarios(values.seed, Number(values.count)).filter(({ name }) => filter.test(name));
if (scenarios.length === 0) throw new Error(`no scenario matches ${filter}`);
if (values.record && (values.seed !== recorded.seed || scenarios.length !== recorded.count))
  throw new Error('--record needs the default seed, and all its scenarios');

const observed = await observe('upstream', (batch) => {
  const missing = upstreamPrograms.filter((program) => !findProgram(program));
  if (missing.length > 0) throw new Error(`${missing.join(', ')} must be on PATH`);
  print(`Kubernetes ${upstreamVersion()}`);
  return runWithContainers('upstream', batch);
});
const upstream: Record<string, Outcome> = {};
for (const { name } of scenarios) if (observed[name]) upstream[name] = outcomeOf(observed[name]);
if (values.record) writeRecord(upstream, recorded.file);

const real = report('real containers', await observe('real', (batch) => runWithContainers('real', batch)));
const simulated = report('simulated pods', await observe('simulated', runSimulated));
const holds =
  real.filter((kind) => kind === 'same').length >= realAgreementMin * scenarios.length &&
  simulated.every((kind) => kind === 'same' || kind === 'cannot judge');
process.exitCode = holds ? 0 : 1;

/** A side that `--run` does not name has the observations of its last runs. */
async function observe(side: string, run: (batch: Scenario[]) => Promise<Observations>): Promise<Observations> {
  const file = join(values.out, `${encodeURIComponent(values.seed)}-${side}.json`);
  const all: Observations = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};
  if (!values.run.split(',').includes(side)) return all;
  mkdirSync(values.out, { recursive: true });
  for (let first = 0; first < scenarios.length; first += batchSize) {
    print(`${side}: ${first} of ${scenarios.length} scenarios done`);
    Object.assign(all, await run(scenarios.slice(first, first + batchSize)));
    writeFileSync(file, JSON.stringify(all));
  }
  return all;
}

function report(side: string, observations: Observations): (Verdict['kind'] | 'not run')[] {
  const kinds = scenarios.map((scenario) => {
    const [expected, actual] = [upstream[scenario.name], observations[scenario.name]];
    if (!expected || !actual) return 'not run';
    const { kind, differences } = verdictOf(scenario, expected, actual);
    if (kind !== 'same' && kind !== 'cannot judge')
      print([`${side}, ${kind}: ${scenario.name}`, ...differences].join('\n  '));
    return kind;
  });
  const counts = [...Map.groupBy(kinds, (kind) => kind)].map(([kind, { length }]) => `${length} ${kind}`);
  print(`${side}, of ${kinds.length} scenarios: ${counts.join(', ')}`);
  return kinds;
}
