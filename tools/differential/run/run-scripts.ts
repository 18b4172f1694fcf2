import { errorMessage, forEachBounded } from '@orrery/runtime';
import { ApiConnection } from './api-connection.ts';
import type { RunningServer } from './servers.ts';
import { type Case, Session } from './session.ts';
import type { Script, Suite } from './suite.ts';

export interface Run {
  readonly suite: Suite;
  readonly scripts: readonly Script[];
  readonly seed: string;
}

export interface ScriptResult {
  readonly cases: readonly Case[];
  /** Why the script did not run to its end. */
  readonly error?: string;
}

/** Runs the scripts on a new server, and hands over each result as it comes: all of them would not fit in memory. */
export async function runScripts(
  { suite, scripts, seed }: Run,
  start: (suite: Suite) => Promise<RunningServer>,
  onResult: (script: Script, result: ScriptResult) => void,
): Promise<void> {
  if (scripts.length === 0) return;
  if (new Set(scripts.map(({ name }) => name)).size < scripts.length)
    throw new Error(`${suite.name} repeats a script name`);
  const server = await start(suite);
  const connection = new ApiConnection(server.access);
  try {
    await new Session(connection, '', seed).until({ path: '/readyz' }, ({ code }) => code === 200);
    await forEachBounded(scripts, suite.concurrency ?? 8, async (script) => {
      const session = new Session(connection, script.name, seed);
      const error = await runInNamespace(script, session, server).then(() => undefined, errorMessage);
      onResult(script, { cases: session.cases, error });
    });
  } finally {
    connection.close();
    await server.stop();
  }
}

async function runInNamespace(script: Script, session: Session, server: RunningServer): Promise<void> {
  const create = (path: string, name: string) =>
    session.prepare({ method: 'POST', path, body: { metadata: { name } } });
  await create('/api/v1/namespaces', session.namespace);
  await create(`/api/v1/namespaces/${session.namespace}/serviceaccounts`, 'default');
  await script.run(session, server);
}
