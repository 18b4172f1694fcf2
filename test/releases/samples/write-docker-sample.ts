import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { typed } from '../../docker/web-pod.ts';
import { keptOf } from '../releases.ts';
import type { Session } from '../session.ts';
import { archiveOf, filesIn } from './sample-archive.ts';

/** Without keys, so that no date expires it. */
const keptFiles = ['{host,volume/dev}/{orrery,cluster,cluster-record,up-flags,docker}.json', 'volume/dev/services/**'];

/** Archives both halves of a cluster in Docker. The engine, the command and the image come from the release's built `checkout`. */
export async function writeDockerSample(session: Session, release: string, checkout: string): Promise<void> {
  const { DockerEngine, driverImage }: typeof import('../../docker/docker-engine.ts') = await import(
    resolve(checkout, 'test/docker/docker-engine.ts')
  );
  const engine = new DockerEngine();
  try {
    await engine.start();
    await engine.loadDriverImage();
    await typed(
      engine.user,
      `orrery up dev --driver docker --driver-image ${driverImage} --bus memory --containers runc --node-names quay --without dashboard,recorder,log-collector
      on dev create configmap hull --from-literal wood=oak
      orrery down dev`,
    );
    await engine.user.asRoot('cp -a ~/.local/state/orrery/dev "$1"', join(session.directory, 'host'));
    await engine.host.shell('cp -a ~/docker/volumes/*/_data "$1"', join(session.directory, 'volume'));
    const files = filesIn(session.directory, keptFiles, engine.user.folder);
    writeFileSync(keptOf(release, 'docker.br'), archiveOf(files));
  } finally {
    await engine.remove();
  }
}
