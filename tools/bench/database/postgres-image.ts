import { globSync, readFileSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import { buildImage, busyboxFiles, type ImageFile } from '@orrery/container-runtime';
import { machineProgramFiles } from '@orrery/deploy';

/** Of Debian's package `postgresql`; `undefined` where it is not installed. */
export const postgresFolder = globSync('/usr/lib/postgresql/*/bin/initdb').at(0)?.replace('/bin/initdb', '');

const start = `[ -s "$PGDATA/PG_VERSION" ] || initdb --auth=trust --no-locale || exit
exec postgres --listen_addresses='*' --unix_socket_directories=`;

/** The archive of `orrery.local/postgres:1`. As public images do, it starts as root, hands its volume to a user and initializes it once. */
export async function postgresImage(folder: string): Promise<Uint8Array> {
  const files: Record<string, ImageFile> = {
    ...(await postgresFiles(folder)),
    '/etc/passwd': { content: 'root:x:0:0::/:/bin/sh\npostgres:x:70:70::/:/bin/sh\n' },
    '/start': { content: `export PATH=${folder}/bin:/bin\n${start}` },
  };
  return buildImage({
    reference: 'orrery.local/postgres:1',
    files,
    entrypoint: ['sh', '-ec', 'chown 70:70 /pgdata; exec su -p postgres -c ". /start"'],
    env: { PATH: `${folder}/bin:/bin`, PGDATA: '/pgdata/db', PGHOST: '127.0.0.1', PGUSER: 'postgres' },
    stopSignal: 'SIGINT',
    isCompressed: false,
  });
}

/** BusyBox, and the programs of this host's PostgreSQL with their libraries and data files. */
export async function postgresFiles(folder: string): Promise<Record<string, ImageFile>> {
  const files: Record<string, ImageFile> = { ...(await busyboxFiles()) };
  const programs = globSync([
    `${folder}/bin/{postgres,initdb,psql,pg_isready}`,
    `${folder}/lib/{plpgsql,dict_snowball}.so`,
  ]);
  for (const program of programs) {
    const { [`/bin/${basename(program)}`]: own, ...libraries } = await machineProgramFiles(program);
    Object.assign(files, libraries, { [program]: own });
  }
  const shared = `/usr/share/postgresql/${basename(folder)}/{*,tsearch_data/*,timezonesets/*,extension/plpgsql*}`;
  for (const path of globSync([shared, '/usr/share/zoneinfo/UTC']))
    if (statSync(path, { throwIfNoEntry: false })?.isFile()) files[path] = { content: readFileSync(path) };
  return files;
}
