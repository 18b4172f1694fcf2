import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { causesText } from '../compare/causes.ts';
import { differingAspects } from '../compare/comparison.ts';
import { runScripts } from '../run/run-scripts.ts';
import { startOrrery } from '../run/servers.ts';
import type { Verdict } from '../run/verdict.ts';
import { suites } from '../suites/suites.ts';
import { compact, recordDirectory, recordedRun, SuiteRecord } from './record.ts';

test.each([...suites])(
  "the suite $name gets kube-apiserver's recorded verdicts",
  async (suite) => {
    const record = new SuiteRecord(suite.name).read();
    const verdicts = new Map<string, Verdict>();
    const unfinished: string[] = [];

    await runScripts(
      { suite, scripts: suite.scripts(recordedRun.scale), seed: recordedRun.seed },
      startOrrery,
      ({ name }, { cases, error }) => {
        if (error !== undefined) unfinished.push(`${name}: ${error}`);
        for (const { label, verdict } of cases) verdicts.set(`${suite.name}/${name}: ${label}`, compact(verdict));
      },
    );

    const regressions = [...new Set([...record.verdicts.keys(), ...verdicts.keys()])].flatMap((name) => {
      const [upstream, ours] = [record.verdicts.get(name), verdicts.get(name)];
      const differences = differingAspects(upstream, ours).filter(
        (aspect) => !record.knownDifferences.get(name)?.includes(aspect),
      );
      return differences.length > 0 ? [{ name, request: '', upstream, ours, differences }] : [];
    });
    expect(unfinished).toEqual([]);
    expect(causesText(regressions)).toBe('');
    expect(verdicts.size).toBeGreaterThan(500);
  },
  900_000,
);

test("the record leaves room for the controllers' in 2 MB", () => {
  const sizes = readdirSync(recordDirectory).map((name) => statSync(join(recordDirectory, name)).size);

  expect(sizes.reduce((sum, size) => sum + size)).toBeLessThan(1_500_000);
});
