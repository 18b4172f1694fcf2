import { share } from '../../test/variations.ts';
import { causesText } from '../compare/causes.ts';
import { differingAspects } from '../compare/comparison.ts';
import { runScripts } from '../run/run-scripts.ts';
import type { RunningServer } from '../run/servers.ts';
import type { Suite } from '../run/suite.ts';
import type { Verdict } from '../run/verdict.ts';
import { compact, recordedRun, SuiteRecord } from './record.ts';

export interface Replay {
  /** The scripts that did not run to their end, with the errors. */
  readonly unfinished: readonly string[];
  /** The differences from upstream that the record does not tolerate, by cause. Empty if there are none. */
  readonly regressions: string;
  readonly recordedCount: number;
  readonly replayedCount: number;
}

/** Runs the seed's share of the suite's scripts, one of `sharesCount`, and compares the responses with upstream's record. */
export async function replay(
  suite: Suite,
  sharesCount: number,
  start: (suite: Suite) => Promise<RunningServer>,
): Promise<Replay> {
  const record = new SuiteRecord(suite.name).read();
  const verdicts = new Map<string, Verdict>();
  const unfinished: string[] = [];
  const all = suite.scripts(recordedRun.scale);
  const scripts = share(all, Math.ceil(all.length / sharesCount));
  const leftOut = all.filter((script) => !scripts.includes(script)).map(({ name }) => `${suite.name}/${name}: `);
  const recorded = [...record.verdicts.keys()].filter((name) => !leftOut.some((prefix) => name.startsWith(prefix)));

  await runScripts({ suite, scripts, seed: recordedRun.seed }, start, ({ name }, { cases, error }) => {
    if (error !== undefined) unfinished.push(`${name}: ${error}`);
    for (const { label, verdict } of cases) verdicts.set(`${suite.name}/${name}: ${label}`, compact(verdict));
  });

  const regressions = [...new Set([...recorded, ...verdicts.keys()])].flatMap((name) => {
    const [upstream, ours] = [record.verdicts.get(name), verdicts.get(name)];
    const differences = differingAspects(upstream, ours).filter(
      (aspect) => !record.knownDifferences.get(name)?.includes(aspect),
    );
    return differences.length > 0 ? [{ name, request: '', upstream, ours, differences }] : [];
  });
  return {
    unfinished,
    regressions: causesText(regressions),
    recordedCount: record.verdicts.size,
    replayedCount: verdicts.size,
  };
}
