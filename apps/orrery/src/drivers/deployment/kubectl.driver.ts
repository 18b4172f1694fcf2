import { UsageError } from '@orrery/cluster/basics';
import { CommandNotFoundError, systemProcesses } from '@orrery/runtime';
import { CommandError } from '../../terminal/terminal.ts';

export const ownObjects = '--selector=app.kubernetes.io/part-of=orrery';
export const requestTimeout = '--request-timeout=20s';

/** Returns the standard output. Throws `UsageError` and `CommandError`. */
export async function kubectl(namespace: string, args: readonly string[], input?: string): Promise<string> {
  const { exitCode, stdout, stderr } = await systemProcesses
    .run('kubectl', [`--namespace=${namespace}`, ...args], { input })
    .catch((error: unknown) => {
      if (!(error instanceof CommandNotFoundError)) throw error;
      throw new UsageError(
        'the deployment has no containers on Docker, and to look on Kubernetes takes kubectl on PATH',
      );
    });
  if (exitCode !== 0) throw new CommandError(`kubectl ${args[0]}: ${stderr.trim().split('\n').at(-1)}`);
  return stdout;
}

export async function listed<Item>(namespace: string, kinds: string, selector = ownObjects): Promise<Item[]> {
  return JSON.parse(await kubectl(namespace, ['get', kinds, selector, '-o=json', requestTimeout])).items;
}
