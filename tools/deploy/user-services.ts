import { hash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { loadUserServices, type UserService } from '@orrery/cluster';
import { type DeployedService, deployedService } from '@orrery/deploy';
import { bundleService } from './bundle-service.ts';

/** Bundles the files of `--service`. Their declarations are read from the bundles, so what a bundle lacks fails here and not in a container. */
export async function deployedServices(files: readonly string[]): Promise<DeployedService[]> {
  const folder = mkdtempSync(join(tmpdir(), 'orrery-services-'));
  const bundles = new Map<string, string>();
  try {
    const definitions = await loadUserServices(files, async (file) => {
      const [bundle, path] = [await bundleService(file), join(folder, `${bundles.size}.mjs`)];
      bundles.set(file, bundle);
      writeFileSync(path, bundle);
      return import(pathToFileURL(path).href);
    });
    return definitions.map((definition) => deployed(definition, bundles.get(definition.file) ?? ''));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function deployed(definition: UserService, bundle: string): DeployedService {
  return { ...deployedService(definition, hash('sha256', bundle)), bundle };
}
