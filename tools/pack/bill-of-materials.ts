import { execFileSync } from 'node:child_process';
import { checkout } from '../bundle/destination.ts';
import { npmCommand } from '../setup/npm-command.mjs';

/** The npm packages as CycloneDX, without the time, the serial number and the checkout's name, which would change the digest. */
export function billOfMaterials(): string {
  const args = ['sbom', '--sbom-format=cyclonedx', '--omit=dev', '--package-lock-only'];
  const bill = JSON.parse(
    execFileSync(...npmCommand(args), { cwd: checkout.folder, encoding: 'utf8', maxBuffer: 1 << 26 }),
  ) as object;
  return JSON.stringify({ ...bill, serialNumber: undefined, metadata: undefined, dependencies: undefined });
}
