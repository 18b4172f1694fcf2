import { execFile } from 'node:child_process';
import { resolve } from 'node:path';
import { promisify } from 'node:util';
import type { CredentialPlugin } from '@orrery/client';
import type { Milliseconds } from '@orrery/runtime';
import { OperatorError } from './operator-error.ts';

const pluginTimeout: Milliseconds = 60_000;
/** A token is replaced so long before it runs out; one that names no end is kept for `lifetimeDefault`. */
const margin: Milliseconds = 10_000;
const lifetimeDefault: Milliseconds = 300_000;

/** The token of a kubeconfig's credential plugin, as hosted clusters have them. The program runs again when its token has run out. */
export function pluginToken(plugin: CredentialPlugin, folder: string): () => Promise<string> {
  let current = { token: '', until: 0 };
  let asking: Promise<typeof current> | undefined;
  return async () => {
    if (Date.now() < current.until - margin) return current.token;
    asking ??= ask(plugin, folder).finally(() => {
      asking = undefined;
    });
    current = await asking;
    return current.token;
  };
}

async function ask({ apiVersion, command, args, env }: CredentialPlugin, folder: string) {
  const variables = {
    ...process.env,
    ...Object.fromEntries((env ?? []).map(({ name, value }) => [name, value])),
    KUBERNETES_EXEC_INFO: JSON.stringify({ apiVersion, kind: 'ExecCredential', spec: { interactive: false } }),
  };
  const program = command.includes('/') ? resolve(folder, command) : command;
  const { stdout } = await promisify(execFile)(program, args ?? [], { env: variables, timeout: pluginTimeout });
  const { status } = JSON.parse(stdout) as { status?: { token?: string; expirationTimestamp?: string } };
  if (!status?.token)
    throw new OperatorError(`the credential plugin ${command} gave no token; its certificates are not used`);
  return { token: status.token, until: Date.parse(status.expirationTimestamp ?? '') || Date.now() + lifetimeDefault };
}
