import { hash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { loadUserServices, type UserService } from '@orrery/cluster';
import { components, type DeployedService } from '@orrery/deploy';
import { ORRERY_VERSION } from '@orrery/service';
import { bundleService } from './bundle-service.ts';

/** Entries of a deployment's directory, and names of its objects and passwords. */
const reservedNames = [
  ...['bases', 'chart', 'kubeconfig', 'monitoring', 'monitors', 'overlays', 'default', 'routes'],
  ...components.flatMap(({ name }) => [name, `${name}-metrics`]),
];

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
  const { name, file, replicas } = definition;
  if (reservedNames.includes(name) || name.startsWith('nats-'))
    throw new Error(`--service ${file}: the name "${name}" is taken in a deployment; rename the service`);
  if (replicas) throw new Error(`--service ${file}: a deployment runs one replica of it; remove replicas`);
  // New code is a new tag, which rolls the pod.
  const tag = `${ORRERY_VERSION}-${hash('sha256', bundle).slice(0, 12)}`;
  // Numbered, so that the dashboard and `orrery chaos` know the instance's name.
  return { definition, bundle, component: { name, programs: [name], tag, isNumbered: true, isDurable: true } };
}
