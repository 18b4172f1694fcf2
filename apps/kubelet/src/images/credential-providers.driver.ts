import { readFile } from 'node:fs/promises';
import { readYaml } from '@orrery/api/yaml';
import type { ApiClient } from '@orrery/client';
import { type Host, systemProcesses } from '@orrery/runtime';
import { CredentialProviders, providersOf } from './credential-providers.ts';
import { ProviderTokens } from './provider-tokens.ts';

/** `path`: of a `CredentialProviderConfig`, YAML or JSON. */
export async function loadCredentialProviders(
  path: string,
  binFolder: string,
  host: Host,
  api: ApiClient,
): Promise<CredentialProviders> {
  try {
    const providers = providersOf(readYaml(await readFile(path)).value as Parameters<typeof providersOf>[0]);
    return new CredentialProviders(
      providers,
      binFolder,
      host.processes ?? systemProcesses,
      host,
      process.env as Record<string, string>,
      new ProviderTokens(api, host.clock),
    );
  } catch (cause) {
    throw new Error(`imageCredentialProviderConfig ${path}: ${(cause as Error).message}`, { cause });
  }
}
