/** @needs go, mkfs.ext4, losetup, perl */
import { afterEach, expect, it, jest } from '@jest/globals';
import { HostNetwork } from '../../hosts/harness/host-network.ts';
import { succeeded } from '../../support/orrery-command.ts';
import { isSince, keptOf, releases } from '../releases.ts';
import { extractArchive } from './sample-archive.ts';
import { specificationRelease } from './write-specified-cluster.ts';

/** With empty caches, Go first compiles nats-server. */
jest.setTimeout(900_000);

let network: HostNetwork;
afterEach(() => network.remove());

it.each(releases.filter((release) => isSince(release, specificationRelease)))(
  'starts a server of release %s under its number, and takes another one',
  async (release) => {
    network = new HostNetwork(2);
    const [newcomer, server] = [network.host(1), network.host(2)];
    await network.start();
    extractArchive(keptOf(release, 'server.br'), server.folder);
    await server.shell('cp -a "$1/server" .orrery; orrery up', server.folder);
    await server.kubectl('get', 'configmaps', 'before-join', 'after-join');

    await newcomer.shell(await server.shell('orrery token create --control-plane'));
    await newcomer.kubectl('create', 'configmap', 'with-two');
    const units: { instance: string }[] = JSON.parse(succeeded(await server.orrery('status', '--json')));
    const members = units.map(({ instance }) => instance).filter((instance) => instance.startsWith('storage-'));
    expect(members.sort()).toEqual(['storage-2', 'storage-3']);
  },
);
