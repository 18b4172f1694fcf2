import { createHash, hash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Run, runScripts, type ScriptResult } from './run/run-scripts.ts';
import { startUpstream } from './run/servers.ts';
import type { Script } from './run/suite.ts';

const cacheDirectory = join(import.meta.dirname, '../../node_modules/.cache/orrery/differential');

/** Runs on upstream the scripts that have no cached result. `key` is what the results depend on, beside the seed and the suite's sources. */
export async function upstreamResults(
  run: Run,
  key: string,
  isCacheUsed: boolean,
): Promise<(script: Script) => ScriptResult> {
  const sources = digestOf(['run', `suites/${run.suite.name}`]);
  const fileOf = ({ name }: Script) => join(cacheDirectory, hash('sha256', [sources, run.seed, key, name].join('\n')));
  const unfinished = new Map<Script, ScriptResult>();
  mkdirSync(cacheDirectory, { recursive: true });
  const scripts = run.scripts.filter((script) => !isCacheUsed || !existsSync(fileOf(script)));
  await runScripts({ ...run, scripts }, startUpstream, (script, result) => {
    if (result.error === undefined) writeFileSync(fileOf(script), JSON.stringify(result));
    else unfinished.set(script, result);
  });
  return (script) => unfinished.get(script) ?? (JSON.parse(readFileSync(fileOf(script), 'utf8')) as ScriptResult);
}

function digestOf(directories: readonly string[]): string {
  const files = directories
    .flatMap((directory) => readdirSync(join(import.meta.dirname, directory), { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name));
  return files
    .sort()
    .reduce((digest, file) => digest.update(readFileSync(file)), createHash('sha256'))
    .digest('hex');
}
