import { readFileSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import { ensureClusterCertificates } from '@orrery/cluster';
import { baseFiles, choicesOf, defaultFlags, partsOf } from '@orrery/deploy';
import { invariant, MemoryDisk } from '@orrery/runtime';
import { settingsPage, settingsPagePath } from './settings-page.ts';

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
    const names = { apiserver: ['apiserver'], nodes: { 'node-1': [] }, broker: ['nats'], hasMetricsServer: true };
    const certificates = await ensureClusterCertificates(new MemoryDisk(), names);
    invariant(certificates.broker, 'the broker has certificates');
    const secrets = { certificates, broker: certificates.broker, passwordKey: 'the key of all passwords' };
    const parts = partsOf(choicesOf({ ...defaultFlags, containers: 'runc' }), secrets);
    const holders = (secret: string) =>
      parts.filter(({ files }) => JSON.stringify(files).includes(secret)).map(({ component }) => component.name);
    const lineOf = ({ key }: { key: string }) => key.split('\n')[2] ?? '';

    expect(holders(JSON.parse(parts[1]?.files['storage.json'] ?? '').bus.password)).toEqual(['nats', 'storage']);
    expect(holders(lineOf(certificates.apiserver))).toEqual(['apiserver']);
    expect(holders(lineOf(certificates.authority))).toEqual(['controller-manager']);
    expect(holders(lineOf(certificates.broker.server))).toEqual(['nats']);
    expect(holders(lineOf(certificates.kubelets['node-1'] ?? certificates.admin))).toEqual(['kubelet']);
    expect(holders(lineOf(certificates.admin))).toEqual([]);
    expect(holders(secrets.passwordKey)).toEqual([]);
  });
});
