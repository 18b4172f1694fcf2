import { hash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliCompressSync, brotliDecompressSync } from 'node:zlib';
import type { Aspect, Comparison } from '../compare/comparison.ts';
import type { Verdict } from '../run/verdict.ts';

export const recordDirectory = join(import.meta.dirname, 'verdicts');
export const recordedRun = { seed: 'record', scale: 0.25 };

const messageLengthMax = 1000;

/** Upstream's verdicts on one suite, by the name of the case. */
export class SuiteRecord {
  readonly verdicts = new Map<string, Verdict>();
  /** Where Orrery differed when the record was made. Stored as text, so that a review sees each new one. */
  readonly knownDifferences = new Map<string, readonly Aspect[]>();
  private readonly verdictsFile: string;
  private readonly differencesFile: string;

  constructor(suite: string) {
    this.verdictsFile = join(recordDirectory, `${suite}.jsonl.br`);
    this.differencesFile = join(recordDirectory, `${suite}.differences.jsonl`);
  }

  add({ name, upstream, differences }: Comparison): void {
    if (upstream) this.verdicts.set(name, compact(upstream));
    if (differences.length > 0) this.knownDifferences.set(name, differences);
  }

  write(): void {
    writeFileSync(this.verdictsFile, brotliCompressSync(lines(this.verdicts)));
    writeFileSync(this.differencesFile, lines(this.knownDifferences));
  }

  read(): this {
    readLines(brotliDecompressSync(readFileSync(this.verdictsFile)), this.verdicts);
    readLines(readFileSync(this.differencesFile), this.knownDifferences);
    return this;
  }
}

/** The large parts become digests. */
export function compact(verdict: Verdict): Verdict {
  const { object, managedFields, details, message = '' } = verdict;
  return {
    ...verdict,
    object: digest(object),
    managedFields: managedFields && [digest(managedFields)],
    details: digest(details),
    ...(message.length > messageLengthMax && { message: `${message.slice(0, messageLengthMax)}… ${digest(message)}` }),
  };
}

function digest(value: unknown): string | undefined {
  return value === undefined ? undefined : hash('sha256', JSON.stringify(value)).slice(0, 8);
}

function lines(entries: ReadonlyMap<string, unknown>): string {
  return [...entries]
    .map((entry) => `${JSON.stringify(entry)}\n`)
    .sort()
    .join('');
}

function readLines<Value>(bytes: Buffer, entries: Map<string, Value>): void {
  for (const line of bytes.toString().split('\n').slice(0, -1)) entries.set(...(JSON.parse(line) as [string, Value]));
}
