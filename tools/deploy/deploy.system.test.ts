import { readFileSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import { ensureClusterCertificates, sharedKeysOf, storeSharedKeys } from '@orrery/cluster';
import { baseFiles, choicesOf, defaultFlags, deployedService, partsOf } from '@orrery/deploy';
import { invariant, MemoryDisk } from '@orrery/runtime';
import { settingsPage, settingsPagePath } from './settings-page.ts';

const names = { apiserver: ['apiserver'], nodes: { 'node-1': [] }, broker: ['nats'], hasMetricsServer: true };

describe('a deployment', () => {
  it('has the bases in k8s-manifests that `npm run manifests` writes', () => {
    for (const [path, text] of Object.entries(baseFiles()))
      expect(readFileSync(`k8s-manifests/${path}`, 'utf8')).toBe(text);
  });

  it('has the page of settings that `npm run manifests` writes, with own, picked and nested fields', () => {
    const page = settingsPage();
    expect(readFileSync(settingsPagePath, 'utf8')).toBe(page);
    expect(page).toContain('| `settings.leaseIntervalMs` | number | Default 10,000. |');
    expect(page).toContain('| `settings.etcd.listen` | string, required |');
    expect(page).not.toContain('packetFilter');
  });

  it.each([
    ['topology', 'HA'],
    ['nodes', '21'],
    ['nodes', '1.5'],
    ['namespace', 'My own'],
    ['containers', 'real'],
    ['registry', 'team'],
    ['registry', 'https://registry.example'],
    ['node-folder', 'nodes'],
    ['server', 'localhost:6443'],
  ])('refuses --%s %s', (flag, value) => {
    expect(() => choicesOf({ ...defaultFlags, [flag]: value })).toThrow(new RegExp(`^--${flag} .*"${value}"`));
  });

  it('gives a secret only to the components that need it', async () => {
    const certificates = await ensureClusterCertificates(new MemoryDisk(), names);
    invariant(certificates.broker, 'the broker has certificates');
    const secrets = { certificates, broker: certificates.broker, passwordKey: 'the key of all passwords' };
    const parts = partsOf(choicesOf({ ...defaultFlags, containers: 'runc' }), secrets);
    const holders = (secret: string) =>
      parts
        .filter(({ files, liveFiles }) => JSON.stringify([files, liveFiles]).includes(secret))
        .map(({ component }) => component.name);
    const lineOf = ({ key }: { key: string }) => key.split('\n')[2] ?? '';

    expect(holders(JSON.parse(parts[1]?.liveFiles['storage.live.json'] ?? '').password)).toEqual(['nats', 'storage']);
    expect(holders(lineOf(certificates.apiserver))).toEqual(['apiserver']);
    expect(holders(lineOf(certificates.authority))).toEqual(['controller-manager']);
    expect(holders(lineOf(certificates.broker.server))).toEqual(['nats']);
    expect(holders(lineOf(certificates.kubelets['node-1'] ?? certificates.admin))).toEqual(['kubelet']);
    expect(holders(lineOf(certificates.admin))).toEqual([]);
    expect(holders(secrets.passwordKey)).toEqual([]);
  });

  it('restarts nothing for a new permission of a service, new passwords or new leaf certificates', async () => {
    const disk = new MemoryDisk();
    const partsWith = async (resources: string[], generation: number) => {
      const certificates = await ensureClusterCertificates(disk, names);
      await storeSharedKeys(disk, sharedKeysOf(certificates));
      invariant(certificates.broker, 'the broker has certificates');
      const follows = resources.map((resource) => ({ group: '', resource }));
      const apiRights = [{ verbs: ['get'], apiGroups: [''], resources }];
      const definition = { name: 'mine', file: 'mine.js', user: 'operator:mine', follows, apiRights };
      const choices = choicesOf({ ...defaultFlags, containers: 'runc' }, [deployedService(definition as never, '0')]);
      const logins = { inUse: { generation, key: `key ${generation}` } };
      return partsOf(choices, { certificates, broker: certificates.broker, passwordKey: 'first', logins });
    };
    const [before, after] = [await partsWith(['pods'], 0), await partsWith(['pods', 'secrets'], 1)];
    expect(after.map(({ files }) => files)).toEqual(before.map(({ files }) => files));
    const liveOf = (name: string) => after.find(({ component }) => component.name === name)?.liveFiles ?? {};
    expect(liveOf('nats')['access.conf']).toMatch(/"mine@1".*\n.*\n.*core\.secrets/);
    expect(JSON.parse(liveOf('apiserver')['apiserver.live.json'] ?? '').componentRights['operator:mine']).toMatchObject(
      [{ resources: ['pods', 'secrets'] }],
    );
  });
});
