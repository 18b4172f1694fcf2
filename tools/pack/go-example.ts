import { globSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { type TarMember, writeTar } from '@orrery/runtime/tar';
import { checkout } from '../bundle/destination.ts';

/** `examples/controller-runtime` with the Go helper, as an archive: Go's tools would take loose files in `node_modules` for the user's. */
export function goExample(): Uint8Array {
  return writeTar([...membersOf('examples/controller-runtime', ''), ...membersOf('clients/go', 'clients/go/')]);
}

function membersOf(directory: string, prefix: string): TarMember[] {
  const cwd = join(checkout.folder, directory);
  const patterns = ['{*.go,go.mod,go.sum,Makefile,PROJECT}', '{api,cmd,config,internal,test}/**/*.{go,yaml}'];
  return globSync(patterns, { cwd })
    .sort()
    .map((path) => ({
      type: 'file',
      path: prefix + path.replaceAll(sep, '/'),
      content: Buffer.from(readFileSync(join(cwd, path), 'utf8').replace('=> ../../clients/go', '=> ./clients/go')),
    }));
}
