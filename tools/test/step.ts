import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestReport } from './jest-report.ts';

const drainMs = 5_000;

/** One part of a test run, as it went. */
export interface StepOutcome extends TestReport {
  readonly name: string;
  readonly seconds: number;
}

export interface StepOptions {
  readonly env?: NodeJS.ProcessEnv;
  /** The stream that is shown as it comes. Other output is shown after a failure. */
  readonly live?: 'stdout' | 'stderr';
  readonly report: (isGood: boolean, output: string) => TestReport;
}

/** Runs a command to its end, without standard input, and prints one line about it. */
export async function runStep(
  name: string,
  [program = '', ...args]: readonly string[],
  { env, live, report }: StepOptions,
): Promise<StepOutcome> {
  const begin = performance.now();
  const child = spawn(program, args, {
    stdio: ['ignore', 'pipe', 'pipe'],
    env,
  });
  const output: string[] = [];
  for (const stream of ['stdout', 'stderr'] as const)
    child[stream]
      .setEncoding('utf8')
      .on('data', (text) => (stream === live ? process.stderr.write(text) : output.push(text)));
  const isGood = await new Promise<boolean>((resolve) => {
    child.once('error', (error) => {
      output.push(error.message);
      resolve(false);
    });
    child.once('close', (code) => resolve(code === 0));
    // A process that a test has left behind would hold the pipes open.
    child.once('exit', () => setTimeout(() => child.stdio.map((stream) => stream?.destroy()), drainMs).unref());
  });
  const outcome = { name, seconds: (performance.now() - begin) / 1000, ...report(isGood, output.join('')) };
  const verdict = outcome.failed > 0 ? 'FAILED' : 'ok';
  process.stderr.write(`${isGood ? '' : output.join('')}${name}: ${verdict} in ${outcome.seconds.toFixed(0)} s\n`);
  return outcome;
}

/** A check has no tests to count: it counts when it fails. */
export function runCheck(name: string, command: readonly string[], rerun: string): Promise<StepOutcome> {
  // Biome and SWC would write to the home directory.
  const cache = mkdtempSync(join(tmpdir(), 'orrery-check-'));
  return runStep(name, command, {
    env: { ...process.env, XDG_CACHE_HOME: cache, SWC_NATIVE_BINDING_CACHE: cache },
    report: (isGood, output) => {
      const failures = isGood ? [] : [{ subject: name, details: [output], rerun }];
      return { passed: 0, failed: failures.length, failures, skipped: [], files: [] };
    },
  }).finally(() => rmSync(cache, { recursive: true, force: true }));
}
