import { readFile } from 'node:fs/promises';
import { type Host, systemProcesses } from '@orrery/runtime';
import { parse } from 'yaml';
import { CredentialProviders, providersOf } from './credential-providers.ts';

/** `path`: of a `CredentialProviderConfig`, YAML or JSON. */
export async function loadCredentialProviders(
  path: string,
  binFolder: string,
  host: Host,
): Promise<CredentialProviders> {
  try {
    const providers = providersOf(parse(await readFile(path, 'utf8')));
    return new CredentialProviders(
      providers,
      binFolder,
      host.processes ?? systemProcesses,
      host,
      process.env as Record<string, string>,
    );
  } catch (cause) {
    throw new Error(`imageCredentialProviderConfig ${path}: ${(cause as Error).message}`, { cause });
  }
}
