import { globSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { keptOf } from '../releases.ts';
import { freePort, type Session, until } from '../session.ts';
import { archiveOf } from './sample-archive.ts';
import { core, deployments, storedObjects } from './stored-objects.ts';

/** Not the process records, kubeconfig, log files and pods' directories, which name paths of this host. */
const keptFiles = [
  '.orrery/{orrery,cluster,certificates}.json',
  '.orrery/services/{storage,recorder,log-collector}-*/**',
  '.orrery/snapshots/*',
  'backup/*',
  '{objects.json,revision.txt,storage.db,run.orrery}',
];

/** Has a release store a small cluster in each format that it has, and archives the files. */
export async function writeSample(session: Session, release: string): Promise<void> {
  const help = await session.orrery('help');
  const has = (command: string) => help.includes(`\n  ${command} `);
  const withoutDashboard = has('dashboard') ? ['--without=dashboard'] : [];
  await session.orrery(`up --bus memory --containers simulated --port ${await freePort()}`, ...withoutDashboard);
  await createObjects(session);
  await rolledOut(session, 1);
  if (has('snapshot save')) await leaveHistory(session);
  await session.send('PATCH', `${deployments}/crane`, { spec: { template: templateOf('crane:2') } });
  await rolledOut(session, 2);
  writeFileSync(join(session.directory, 'objects.json'), JSON.stringify(await storedObjects(session)));
  await session.orrery(has('backup') ? 'backup backup' : 'storage backup storage.db');
  if (has('recording save')) await session.orrery('recording save run.orrery');
  await session.orrery('down');
  writeFileSync(keptOf(release, 'sample.br'), archiveOf(filesOf(session)));
}

function templateOf(image: string): object {
  return {
    metadata: { labels: { app: 'crane' } },
    spec: { terminationGracePeriodSeconds: 0, containers: [{ name: 'main', image }] },
  };
}

async function createObjects(session: Session): Promise<void> {
  const create = (path: string, name: string, fields: object = {}) =>
    session.send('POST', path, { metadata: { name }, ...fields });
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  await create('/api/v1/namespaces', 'harbor');
  await create('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', 'ships.example.org', {
    spec: {
      group: 'example.org',
      scope: 'Namespaced',
      names: { kind: 'Ship', plural: 'ships' },
      versions: [{ name: 'v1', served: true, storage: true, schema }],
    },
  });
  await create(`${core}/configmaps`, 'chart', { data: { port: 'Tromsø ⚓' }, binaryData: { depth: 'AP8Q' } });
  await create(`${core}/secrets`, 'gate', { stringData: { code: '4711' } });
  await create(`${core}/services`, 'crane', { spec: { selector: { app: 'crane' }, ports: [{ port: 80 }] } });
  await create(deployments, 'crane', {
    spec: { selector: { matchLabels: { app: 'crane' } }, template: templateOf('crane:1') },
  });
  const ship = { apiVersion: 'example.org/v1', kind: 'Ship', spec: { draught: 7.5, cargo: ['salt', 'tea'] } };
  await until(() => create('/apis/example.org/v1/namespaces/harbor/ships', 'fram', ship));
}

function rolledOut(session: Session, tag: number): Promise<void> {
  type Pods = { items: { spec: { containers: { image: string }[] }; status: { phase: string } }[] };
  return until(async () => {
    const { items } = await session.get<Pods>(`${core}/pods`);
    return (
      items.map(({ spec, status }) => `${spec.containers[0]?.image} ${status.phase}`).join() === `crane:${tag} Running`
    );
  });
}

/** A pod that afterwards exists only in a snapshot, the history and the collected logs. */
async function leaveHistory(session: Session): Promise<void> {
  const containers = [{ name: 'main', image: 'busybox', command: ['sh', '-c', 'echo pilot aboard; sleep 3600'] }];
  const { metadata } = await session.send<{ metadata: { resourceVersion: string } }>('POST', `${core}/pods`, {
    metadata: { name: 'pilot' },
    spec: { containers },
  });
  writeFileSync(join(session.directory, 'revision.txt'), metadata.resourceVersion);
  await until(async () => (await session.orrery('logs -n harbor --pod pilot')).includes('pilot aboard'));
  await session.orrery('snapshot save with-pilot');
  await session.send('DELETE', `${core}/pods/pilot?gracePeriodSeconds=0`);
}

function filesOf({ directory }: Session): Map<string, Buffer> {
  const paths = globSync(keptFiles, { cwd: directory }).filter((path) => statSync(join(directory, path)).isFile());
  const files = new Map(paths.sort().map((path) => [path, readFileSync(join(directory, path))]));
  for (const [path, content] of files) if (content.includes(directory)) throw new Error(`${path} names ${directory}`);
  return files;
}
