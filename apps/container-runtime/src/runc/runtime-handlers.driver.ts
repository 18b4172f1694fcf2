import { join } from 'node:path';
import type { Processes } from '@orrery/runtime';
import type { RuncDriverConfig } from '../container-runtime.config.ts';
import { defaultHandlers, wellKnownRuntimes } from '../cri-service/runtime-handlers.ts';
import { exists } from '../files/exists.driver.ts';
import type { Runc } from './container-process.driver.ts';

/** The OCI runtimes of this machine by the handler that a RuntimeClass names. */
export async function findHandlers(
  runc: Runc,
  { handlers: configured = {}, defaultHandler = '' }: Pick<RuncDriverConfig, 'handlers' | 'defaultHandler'>,
  processes: Processes,
): Promise<Map<string, Runc>> {
  const usual = await describe(runc, processes);
  const handlers = new Map(defaultHandlers.map((name) => [name, usual]));
  for (const name of new Set([...wellKnownRuntimes, ...Object.keys(configured)])) {
    const path = await findProgram(configured[name] ?? name);
    if (path === undefined && name in configured)
      throw new Error(`runtime handler "${name}": there is no program ${configured[name]}`);
    if (path === undefined) continue;
    handlers.set(name, await describe({ path, stateFolder: `${runc.stateFolder}-${name}` }, processes));
  }
  const chosen = handlers.get(defaultHandler);
  if (!chosen)
    throw new Error(
      `defaultHandler "${defaultHandler}" is not installed or configured; there are ${[...handlers.keys()].filter(Boolean).join(', ')}`,
    );
  return handlers.set('', chosen);
}

/** By its help text, because a program of any name may be runc or another runtime. */
async function describe(runtime: Runc, processes: Processes): Promise<Runc> {
  const { stdout } = await processes.run(runtime.path, ['run', '--help']);
  const isRunc = stdout.includes('runc spec');
  return { ...runtime, forgetsEnded: !stdout.includes('--keep'), needsPipes: !isRunc };
}

/** The file that a shell would run. */
export async function findProgram(name: string): Promise<string | undefined> {
  const paths = name.includes('/') ? [name] : (process.env.PATH ?? '').split(':').map((folder) => join(folder, name));
  const found = await Promise.all(paths.map(exists));
  return paths[found.indexOf(true)];
}
