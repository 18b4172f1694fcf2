import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { CriError } from '@orrery/cri';

/** What a device of the Container Device Interface adds to a container. */
export interface ContainerEdits {
  readonly env?: readonly string[];
  readonly deviceNodes?: readonly { path: string; hostPath?: string; permissions?: string }[];
  readonly mounts?: readonly { hostPath: string; containerPath: string; type?: string; options?: string[] }[];
  readonly hooks?: readonly { hookName: string; path: string; args?: string[]; env?: string[]; timeout?: number }[];
  readonly additionalGids?: readonly number[];
}

interface CdiSpec {
  readonly kind: string;
  readonly devices: readonly { name: string; containerEdits?: ContainerEdits }[];
  /** For each container that has any of the devices. */
  readonly containerEdits?: ContainerEdits;
}

/** The edits of the devices `vendor/class=name`. Later folders count before earlier ones. */
export async function cdiEdits(
  names: readonly string[],
  folders: readonly string[] = ['/etc/cdi', '/var/run/cdi'],
): Promise<ContainerEdits[]> {
  if (names.length === 0) return [];
  const { readYaml } = await import('@orrery/api/yaml');
  const known = new Map<string, ContainerEdits[]>();
  const unreadable: string[] = [];
  for (const path of (await Promise.all(folders.map(specFiles))).flat()) {
    try {
      const { kind, devices, containerEdits } = readYaml(await readFile(path)).value as CdiSpec;
      for (const device of devices)
        known.set(`${kind}=${device.name}`, [containerEdits ?? {}, device.containerEdits ?? {}]);
    } catch {
      // One vendor's broken file does not take the others' devices away.
      unreadable.push(`; ${path} is no CDI specification`);
    }
  }
  const missing = names.filter((name) => !known.has(name));
  if (missing.length > 0)
    throw new CriError(
      'unknown',
      `CDI device injection failed: unresolvable CDI devices ${missing.join(', ')}${unreadable.join('')}`,
    );
  return [...new Set(names.flatMap((name) => known.get(name) ?? []))];
}

async function specFiles(folder: string): Promise<string[]> {
  const names = await readdir(folder).catch(() => []);
  return names.filter((name) => /\.(json|yaml)$/.test(name)).map((name) => join(folder, name));
}
