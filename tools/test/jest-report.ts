import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import type { FileCost } from './file-meter.ts';
import { skipReason } from './needs.ts';

/** What one run of Jest says about its tests. */
export interface TestReport {
  readonly passed: number;
  readonly failed: number;
  readonly failures: readonly Failure[];
  readonly skipped: readonly SkippedTest[];
  readonly files: readonly TestFile[];
}

/** A test file or a check that has failed. */
export interface Failure {
  readonly subject: string;
  /** For each failed test, its title and error. */
  readonly details: readonly string[];
  /** The command that runs it again. */
  readonly rerun: string;
}

export interface SkippedTest {
  readonly path: string;
  /** What the host lacks. */
  readonly reason: string;
}

export interface TestFile extends FileCost {
  readonly path: string;
  readonly seconds: number;
}

/** The parts of `jest --json` that we read. */
interface JestJson {
  readonly numPassedTests: number;
  readonly numFailedTests: number;
  readonly numRuntimeErrorTestSuites: number;
  readonly testResults: readonly {
    readonly name: string;
    readonly status: string;
    readonly message: string;
    readonly startTime: number;
    readonly endTime: number;
    readonly assertionResults: readonly { readonly fullName: string; readonly status: string }[];
  }[];
}

/** A run that ended badly counts as one failure at least, also when it broke before it could write its report. */
export function readJestReport(
  path: string,
  isGood: boolean,
  rerun: (path?: string) => string,
  costs: ReadonlyMap<string, FileCost> = new Map(),
): TestReport {
  const broken = { subject: 'Jest', details: ['It failed outside of any test; see its output above.'], rerun: rerun() };
  const json = parse(path);
  if (json === undefined) return { passed: 0, failed: 1, failures: [broken], skipped: [], files: [] };
  const failed = json.numFailedTests + json.numRuntimeErrorTestSuites;
  const files = json.testResults.map(({ name, startTime, endTime, assertionResults }) => ({
    path: relative(process.cwd(), name),
    ...(costs.get(relative(process.cwd(), name)) ?? { cpuSeconds: 0, variationCount: 0 }),
    seconds: Math.max(0, endTime - startTime) / 1000,
    skipped: assertionResults.filter(({ status }) => status === 'pending' || status === 'todo'),
  }));
  const failures = json.testResults
    .filter(({ status }) => status === 'failed')
    .map(({ name, message }) => {
      const subject = relative(process.cwd(), name);
      return { subject, details: stripVTControlCharacters(message).split(/^(?= {2}● )/m), rerun: rerun(subject) };
    });
  return {
    failures: isGood || failures.length > 0 ? failures : [broken],
    passed: json.numPassedTests,
    failed: isGood ? failed : Math.max(failed, 1),
    skipped: files.flatMap(({ path, skipped }) =>
      skipped.map(({ fullName }) => ({ path, reason: skipReason(fullName) ?? 'no reason given' })),
    ),
    files,
  };
}

function parse(path: string): JestJson | undefined {
  try {
    return JSON.parse(readFileSync(path, 'utf8')) as JestJson;
  } catch {
    return undefined;
  }
}
