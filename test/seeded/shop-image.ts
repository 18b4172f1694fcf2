import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildImage } from '@orrery/container-runtime';
import { postgresFiles, postgresFolder } from '../../tools/bench/database/postgres-image.ts';
import { builtOnce } from '../../tools/test/built-once.ts';
import { repository } from '../support/orrery-command.ts';

const sources = join(repository, 'examples/seeded-shop/image');

/** The path of an archive with what the example's Dockerfile builds. Tests reach no registry, so its base is Debian's packages. */
export async function shopImage(): Promise<string> {
  const folder = postgresFolder;
  if (folder === undefined) throw new Error("Debian's package postgresql is not installed");
  const recipe = { kind: 'shop-image', inputs: [sources, folder, 'test/seeded/shop-image.ts'] };
  const built = await builtOnce(recipe, async (directory) => {
    const archive = buildImage({
      reference: 'localhost/shop:dev',
      files: {
        ...(await postgresFiles(folder)),
        '/etc/passwd': { content: 'root:x:0:0::/:/bin/sh\npostgres:x:999:999::/:/bin/sh\n' },
        '/shop/migrate.sql': { content: readFileSync(join(sources, 'migrate.sql')) },
        '/shop/cgi-bin/orders': { content: readFileSync(join(sources, 'orders')), mode: 0o755 },
      },
      env: { PATH: `${folder}/bin:/bin` },
      isCompressed: false,
    });
    writeFileSync(join(directory, 'shop.tar'), archive);
  });
  return join(built, 'shop.tar');
}
