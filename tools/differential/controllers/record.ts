import { readFileSync, writeFileSync } from 'node:fs';
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';
import type { Outcome } from './outcome.ts';

const ofControllers = new URL('upstream-outcomes.json.br', import.meta.url);

/** Upstream's outcomes, by scenario name. */
export function readRecord(file = ofControllers): Record<string, Outcome> {
  return JSON.parse(brotliDecompressSync(readFileSync(file)).toString());
}

export function writeRecord(outcomes: Record<string, Outcome | undefined>, file = ofControllers): void {
  writeFileSync(
    file,
    brotliCompressSync(JSON.stringify(outcomes), { params: { [constants.BROTLI_PARAM_QUALITY]: 9 } }),
  );
}
