import { rejects } from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { UserProject } from '../../../tools/pack/user-project.ts';
import { installServices } from '../released-programs.ts';
import { isSince, keptOf } from '../releases.ts';
import { freePort, type Session, until } from '../session.ts';
import { EventCluster, eventsRelease } from './event-cluster.ts';
import { createLenientObjects, lenientRelease } from './lenient-objects.ts';
import { archiveOf, filesIn } from './sample-archive.ts';
import { core, deployments, storedObjects } from './stored-objects.ts';
import { specificationRelease, writeSpecifiedCluster, writeV1Cluster } from './write-specified-cluster.ts';

/** Not the process records, kubeconfig, log files and pods' directories, which name paths of this host. */
const keptFiles = [
  '{.orrery,state/orrery/*}/{orrery,cluster,cluster-record,certificates,clock,up-flags,local-binaries,kind}.json',
  '{.orrery,state/orrery/*}/services/{storage,recorder,log-collector}-*/**',
  '{.orrery,state/orrery/*}/{snapshots,loaded-images,config-files}/*',
  'state/orrery/*/nats/{jetstream/**,event-streams.json}',
  '{backup,yard-backup}/*',
  '{objects.json,revision.txt,storage.db,run.orrery,yard.orrery,yard.yaml,wharf.yaml,admission.yaml}',
];

/** Tests do not repeat it, so only a cluster that remembers it has its effect. */
const rememberedFlag = '--disable-admission-plugins=DefaultTolerationSeconds';

/** Has a release store a small cluster in each format that it has, and archives the files. */
export async function writeSample(session: Session, release: string, project: UserProject): Promise<void> {
  const help = await session.orrery('help');
  const has = (command: string) => help.includes(`\n  ${command} `);
  // With that command came remembered options, image mappings, and operations in the history.
  const hasKind = has('kind');
  const flags = [...(has('dashboard') ? ['--without=dashboard'] : []), ...(hasKind ? [rememberedFlag] : [])];
  await session.orrery(`up --bus memory --containers simulated --port ${await freePort()}`, ...flags);
  await createObjects(session);
  if (release === lenientRelease) await createLenientObjects(session);
  await rolledOut(session, 1);
  if (hasKind) {
    await mapImage(session);
    await leaveOperations(session);
  }
  if (has('snapshot save')) await leaveHistory(session);
  await session.send('PATCH', `${deployments}/crane`, { spec: { template: templateOf('crane:2') } });
  await rolledOut(session, 2);
  writeFileSync(join(session.directory, 'objects.json'), JSON.stringify(await storedObjects(session)));
  await session.orrery(has('backup') ? 'backup backup' : 'storage backup storage.db');
  if (has('recording save')) await session.orrery('recording save run.orrery');
  await session.orrery('down');
  if (hasKind) await leaveKindCluster(session);
  if (isSince(release, specificationRelease)) await writeSpecifiedCluster(session);
  if (isSince(release, lenientRelease)) await writeV1Cluster(session);
  if (isSince(release, eventsRelease)) await leaveEvents(session, project);
  writeFileSync(keptOf(release, 'sample.br'), archiveOf(filesIn(session.directory, keptFiles)));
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
  writeFileSync(join(session.directory, 'revision.txt'), await runPod(session, 'pilot'));
  await session.orrery('snapshot save with-pilot');
  await session.send('DELETE', `${core}/pods/pilot?gracePeriodSeconds=0`);
}

/** Resolves with the revision of its creation, once its log line has been collected. */
async function runPod(session: Session, name: string): Promise<string> {
  const containers = [{ name: 'main', image: 'busybox', command: ['sh', '-c', `echo ${name} aboard; sleep 3600`] }];
  const { metadata } = await session.send<{ metadata: { resourceVersion: string } }>('POST', `${core}/pods`, {
    metadata: { name },
    spec: { containers },
  });
  await until(async () => (await session.orrery(`logs -n harbor --pod ${name}`)).includes(`${name} aboard`));
  return metadata.resourceVersion;
}

/** A mapping stores the directory in which it was typed. */
async function mapImage(session: Session): Promise<void> {
  const mapping = `example.org/lighthouse=/bin/sh -c 'echo "the lamp is $LAMP"'`;
  const flags = ['--run-env=LAMP=green', '--run-mode=plain', `--data=${join(session.directory, '.orrery')}`];
  await session.run(process.execPath, [session.command, 'image', 'map', mapping, ...flags], '/');
}

/** Leaves the clock an hour ahead, after a restore that has set it back and discarded a change and a pod's log line. */
async function leaveOperations(session: Session): Promise<void> {
  await session.orrery('snapshot save on-real-time');
  await session.orrery('time advance 1h');
  await session.orrery('snapshot save advanced');
  await session.orrery('time advance 10m');
  await session.send('PATCH', `${core}/configmaps/chart`, { data: { port: 'Bergen' } });
  await runPod(session, 'tug');
  await session.orrery('snapshot restore advanced');
  await rolledOut(session, 1);
  const invalid = { metadata: { name: 'manifest' }, data: { 'no spaces': '' } };
  await rejects(session.send('POST', `${core}/configmaps`, invalid), { code: 422 });
}

/** Not its executable, which names paths of this host: a program has that. */
async function leaveKindCluster(session: Session): Promise<void> {
  await session.orrery('kind bin --bus memory --containers simulated --without dashboard,recorder,log-collector');
  const kind = (line: string) => session.run(join(session.directory, 'bin/kind'), line.split(' '));
  await kind('create cluster --name dock');
  await kind('load docker-image barge:1 --name dock').finally(() => session.orrery('down kind-dock'));
}

/** A handled event, a dead letter and a waiting event, and a snapshot with a file that an exec wrote. */
async function leaveEvents(session: Session, project: UserProject): Promise<void> {
  // faketime does not reach nats-server, which would reject the certificates. This cluster keeps none, and nothing else of it expires.
  delete process.env.LD_PRELOAD;
  const cluster = new EventCluster(session);
  await cluster.up(installServices(project));
  for (const tons of [11, 99]) await cluster.emit(tons);
  await until(async () => (await cluster.tonsIn('customs-dead')).length > 0);
  await cluster.orrery('stop customs-1');
  await cluster.emit(12);

  await cluster.kubectl('run clerk --image clerk');
  await cluster.kubectl('wait --for=condition=Ready pod/clerk');
  await cluster.kubectl('exec clerk -- sh -c', 'echo calm > /tmp/logbook');
  await cluster.orrery('snapshot save with-logbook');
  await cluster.kubectl('delete pod clerk');
  await cluster.orrery('down');
  // The remembered services are paths of this host.
  await cluster.up();
  await cluster.orrery('down');
  rmSync(join(session.directory, 'state/orrery/port/certificates.json'));
}
