import { join } from 'node:path';
import { repository, succeeded } from '../../support/orrery-command.ts';
import type { Host } from '../harness/host.ts';
import type { Usage } from './bounds.ts';

export async function usageOf(host: Host): Promise<Usage> {
  return JSON.parse(succeeded(await host.run(['node', join(repository, 'test/hosts/soak/testdata/usage.mjs')])));
}
