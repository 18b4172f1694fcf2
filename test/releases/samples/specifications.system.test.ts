import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { isSince, releases } from '../releases.ts';
import { type Session, until } from '../session.ts';
import { lenientRelease } from './lenient-objects.ts';
import { openSample } from './open-sample.ts';
import { specificationRelease } from './write-specified-cluster.ts';

jest.setTimeout(240_000);

const inDefault = '/api/v1/namespaces/default';
const hull = `${inDefault}/configmaps/hull`;

describe.each(releases.filter((release) => isSince(release, specificationRelease)))(
  'the cluster that release %s started with --config [1 of samples]',
  (release) => {
    let session: Session;
    beforeEach(() => {
      session = openSample(release);
    });
    afterEach(() => session.close());

    async function expectConfigured(name: string, ...flags: string[]): Promise<void> {
      await session.orrery(`up ${name} --owner ${process.pid}`, ...flags);
      session.kubeconfig = join(session.directory, 'state/orrery', name, 'kubeconfig');
      expect(await session.get(hull)).toMatchObject({ data: { wood: 'oak' } });
      const containers = [{ name: 'main', image: 'busybox', securityContext: { privileged: true } }];
      const pod = { metadata: { name: 'root' }, spec: { containers } };
      await expect(session.send('POST', `${inDefault}/pods?dryRun=All`, pod)).rejects.toThrow('baseline');
      // The stored Node has the capacity too, until its kubelet reports again.
      await session.send('PATCH', '/api/v1/nodes/slipway/status', { status: { capacity: { pods: '1' } } });
      await session.orrery(`time advance 10m --name ${name}`);
      type Node = { status: { capacity: { pods: string } } };
      await until(async () => (await session.get<Node>('/api/v1/nodes/slipway')).status.capacity.pods === '41');
    }

    it('remembers its file [1 of ways]', async () => {
      expect(await session.orrery('config view yard')).toMatch(/maxPods: 41.*enforce: baseline/s);
      await expectConfigured('yard');
      await session.orrery('down yard');
    });

    it('keeps its configuration in a backup [1 of ways]', async () => {
      await session.orrery('restore yard-backup --name again');
      await expectConfigured('again');
      await session.orrery('down again');
    });

    it('starts from its snapshot file, and returns to that state', async () => {
      await expectConfigured('copy', '--from=yard.orrery');
      await session.send('DELETE', hull);
      await session.orrery('snapshot restore launched --name copy');
      expect(await session.get(hull)).toMatchObject({ data: { wood: 'oak' } });
      await session.orrery('down copy');
    });
  },
);

it.each(releases.filter((release) => isSince(release, lenientRelease)))(
  'resumes the cluster that release %s started from an orrery.dev/v1 file, with the defaults of that file [long]',
  async (release) => {
    const session = openSample(release);
    try {
      await session.orrery(`up wharf --owner ${process.pid}`);
      session.kubeconfig = join(session.directory, 'state/orrery/wharf/kubeconfig');
      expect(await session.get(`${inDefault}/configmaps/bollard`)).toHaveProperty('metadata.uid');
      const labels = { app: 'tugs' };
      const spec = {
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers: [{ name: 'main', image: 'tug' }] } },
        updateStrategy: { rollingUpdate: { maxUnavailable: 2 } },
      };
      const path = '/apis/apps/v1/namespaces/default/statefulsets?dryRun=All';
      const created = await session.send('POST', path, { metadata: { name: 'tugs' }, spec });
      expect(created).toHaveProperty('spec.updateStrategy.rollingUpdate', { partition: 0 });
    } finally {
      await session.orrery('down wharf').finally(() => session.close());
    }
  },
);
