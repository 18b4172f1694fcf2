/** @needs nats-server, kubectl */
import { join } from 'node:path';
import { afterEach, expect, it, jest } from '@jest/globals';
import { UserProject } from '../../../tools/pack/user-project.ts';
import { installServices } from '../released-programs.ts';
import { isSince, releases } from '../releases.ts';
import { type Session, until } from '../session.ts';
import { EventCluster, eventsRelease } from './event-cluster.ts';
import { openSample } from './open-sample.ts';

jest.setTimeout(400_000);

let session: Session;
afterEach(() => session.orrery('down port').finally(() => session.close()));

it.each(releases.filter((release) => isSince(release, eventsRelease)))(
  'has the events, dead letters, consumer position and written files of release %s',
  async (release) => {
    session = openSample(release);
    const project = new UserProject(join(session.directory, 'project'));
    await project.installOrrery();
    const cluster = new EventCluster(session);
    await cluster.up(installServices(project));
    expect(await cluster.tonsIn('cargo')).toEqual([11, 99, 12]);
    expect(await cluster.tonsIn('customs-dead')).toEqual([99]);
    if (release !== eventsRelease) {
      expect(await cluster.orrery('events events.customs-dead')).toMatch(/was #2, failed at .*too heavy/);
      await expect(cluster.orrery('events replay customs')).rejects.toMatchObject({
        code: 1,
        stdout: expect.stringContaining('too heavy'),
      });
    }

    await cluster.emit(13);
    const cleared = async () => (await cluster.orrery('logs customs')).match(/cleared \d+ tons as number \d+/g);
    await until(async () => (await cleared())?.join().includes('13 tons'));
    expect((await cleared())?.slice(0, 2)).toEqual(['cleared 12 tons as number 3', 'cleared 13 tons as number 4']);

    await cluster.orrery('snapshot restore with-logbook');
    await until(async () => (await cluster.kubectl('exec clerk -- cat /tmp/logbook')) === 'calm\n');
  },
);
