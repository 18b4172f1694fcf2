import { existsSync, readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { decodeText, errorMessage } from '@orrery/runtime';
import { withHostFacts } from './host-facts.driver.ts';
import { liveFileOf, withLiveValues } from './live-values.ts';
import {
  checkServiceFile,
  isFields,
  overrideOfFlag,
  overridesOfEnvironment,
  type ServiceFile,
  ServiceFileError,
  withOverrides,
} from './service-file.ts';
import { surplusReason } from './service-file-problems.ts';

const usage = 'usage: main.js [FILE] [--set FIELD=VALUE]…';

/** The configuration of a process. */
export interface ProcessFile<Settings> {
  readonly file: ServiceFile<Settings>;
  /** Where it has live values. */
  readonly live?: {
    readonly path: string;
    /** `file` with the values of now. Throws `ServiceFileError`. */
    read(): ServiceFile<Settings>;
  };
}

/**
 * The configuration of this process: `given` or the file that is its argument, then the environment, then `--set`. A configuration that cannot be
 * used ends the process with status 2.
 */
export function serviceFileOfProcess<Settings>(given?: ServiceFile<Settings>): ProcessFile<Settings> {
  try {
    // With `given`, the other arguments are those of its maker.
    const options = { set: { type: 'string', multiple: true }, help: { type: 'boolean', short: 'h' } } as const;
    const { values, positionals } = parseArgs({ options, allowPositionals: true, strict: !given });
    if (!given && values.help) end(usage, 0);
    const overrides = [...overridesOfEnvironment(process.env), ...(values.set ?? []).map(String).map(overrideOfFlag)];
    if (given && overrides.length === 0) return { file: given };
    const [path, ...more] = given ? [] : positionals;
    if (more.length > 0 || (path === undefined && overrides.length === 0)) end(usage, 2);
    const complete = (base: object) =>
      checkServiceFile<Settings>(JSON.parse(JSON.stringify(withOverrides(base, overrides)), withHostFacts));
    if (path === undefined) return { file: complete(given ?? {}) };
    const [base, livePath] = [readFile(path), liveFileOf(path)];
    if (!existsSync(livePath)) return { file: complete(withLiveValues(base, {}, `${livePath} is missing, so it`)) };
    const read = () => complete(withLiveValues(base, readFile(livePath), livePath));
    return { file: read(), live: { path: livePath, read } };
  } catch (error) {
    return end(errorMessage(error), 2);
  }
}

function readFile(path: string): Record<string, unknown> {
  if (!existsSync(path)) {
    const file = surplusNodeFile(path);
    if (file) return file;
    throw new ServiceFileError(`there is no configuration file ${path}`);
  }
  try {
    const file: unknown = JSON.parse(decodeText(readFileSync(path), { fatal: true }));
    if (isFields(file)) return file;
  } catch (error) {
    throw new ServiceFileError(`${path} is not JSON: ${String(error)}`, { cause: error });
  }
  throw new ServiceFileError(`${path} holds no object`);
}

/** A deployed node beyond the limit has no file. It needs only the port for its probes, and the reason. */
function surplusNodeFile(path: string): Record<string, unknown> | undefined {
  const [, start, instance] = /^(.*-)(node-\d+)\.json$/.exec(path) ?? [];
  if (instance === undefined || !existsSync(`${start}node-1.json`)) return undefined;
  const file = { ...readFile(`${start}node-1.json`), instance, bus: undefined, settings: {} } as ServiceFile<object>;
  return surplusReason(file) ? { ...file } : undefined;
}

function end(message: string, status: number): never {
  (status === 0 ? process.stdout : process.stderr).write(`${message}\n`);
  process.exit(status);
}
