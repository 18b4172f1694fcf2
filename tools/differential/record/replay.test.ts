import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { share } from '../../test/rotation.ts';
import { causesText } from '../compare/causes.ts';
import { differingAspects } from '../compare/comparison.ts';
import { runScripts } from '../run/run-scripts.ts';
import { startOrrery } from '../run/servers.ts';
import type { Verdict } from '../run/verdict.ts';
import { suites } from '../suites/suites.ts';
import { compact, recordDirectory, recordedRun, SuiteRecord } from './record.ts';

/** A run replays one of so many shares of each suite's scripts. */
const sharesCount = 5;

test.each([...suites])(
  "the suite $name gets kube-apiserver's recorded verdicts",
  async (suite) => {
    const record = new SuiteRecord(suite.name).read();
    const verdicts = new Map<string, Verdict>();
    const unfinished: string[] = [];
    const all = suite.scripts(recordedRun.scale);
    const scripts = share(all, Math.ceil(all.length / sharesCount), suite.name);
    const leftOut = all.filter((script) => !scripts.includes(script)).map(({ name }) => `${suite.name}/${name}: `);
    const recorded = [...record.verdicts.keys()].filter((name) => !leftOut.some((prefix) => name.startsWith(prefix)));

    await runScripts({ suite, scripts, seed: recordedRun.seed }, startOrrery, ({ name }, { cases, error }) => {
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
    expect(unfinished).toEqual([]);
    expect(causesText(regressions)).toBe('');
    expect(record.verdicts.size).toBeGreaterThan(500);
    expect(verdicts.size).toBeGreaterThan(0);
  },
  900_000,
);

test("the record leaves room for the controllers' in 2 MB", () => {
  const sizes = readdirSync(recordDirectory).map((name) => statSync(join(recordDirectory, name)).size);

  expect(sizes.reduce((sum, size) => sum + size)).toBeLessThan(1_500_000);
});
