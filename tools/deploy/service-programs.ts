/**
 * Writes what the images of services take from a checkout, as the package's `dist` has it.
 *
 *   node tools/deploy/service-programs.ts DIRECTORY [PROGRAM…]      for `orrery deployment images`
 */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { bundleSeparately } from '../bundle/bundle-programs.ts';
import { checkout, releaseIn } from '../bundle/destination.ts';
import { billOfMaterials } from '../pack/bill-of-materials.ts';

if (import.meta.main) await writeServicePrograms(process.argv[2] ?? 'dist', process.argv.slice(3));

/** Programs that are no built-in service, such as `nats`, need nothing from here. */
export async function writeServicePrograms(directory: string, programs: readonly string[]): Promise<void> {
  const services = programs.filter((name) => name !== 'orrery' && existsSync(join(checkout.folder, 'apps', name)));
  const bundled = services.length > 0 && bundleSeparately(releaseIn(directory), services);
  writeBesidePrograms(directory);
  await bundled;
}

export function writeBesidePrograms(directory: string): void {
  writeFileSync(join(directory, 'package.json'), '{"type":"module"}\n');
  writeFileSync(join(directory, 'sbom.cdx.json'), billOfMaterials());
}
