import { globSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { type TarMember, writeTar } from '@orrery/runtime/tar';
import { checkout } from '../bundle/destination.ts';

const goProject = ['{*.go,go.mod,go.sum,Makefile,PROJECT}', '{api,cmd,config,internal,test}/**/*.{go,yaml}'];
const seededShop = ['*.{js,sh,yaml}', '.gitignore', '{go,image,jest}/*', 'python/*.{py,txt}'];

/** Examples with the Go helper, by file name. They are archives because Go's tools would take loose files in `node_modules` for the user's. */
export function exampleArchives(): Record<string, Uint8Array> {
  const helper = membersOf('clients/go', goProject, 'clients/go/');
  return {
    'go-operator.tar': writeTar([...membersOf('examples/controller-runtime', goProject), ...helper]),
    'seeded-shop.tar': writeTar([...membersOf('examples/seeded-shop', seededShop), ...helper]),
  };
}

function membersOf(directory: string, patterns: string[], prefix = ''): TarMember[] {
  const cwd = join(checkout.folder, directory);
  const unpacked = (text: string) =>
    text.replace('=> ../../clients/go', '=> ./clients/go').replace('=> ../../../clients/go', '=> ../clients/go');
  return globSync(patterns, { cwd })
    .sort()
    .map((path) => ({
      type: 'file',
      path: prefix + path.replaceAll(sep, '/'),
      content: Buffer.from(unpacked(readFileSync(join(cwd, path), 'utf8'))),
    }));
}
