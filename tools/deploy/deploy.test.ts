import { readFileSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import { ensureClusterCertificates } from '@orrery/orrery';
import { invariant, MemoryDisk } from '@orrery/runtime';
import { choicesOf, defaultFlags } from './choices.ts';
import { components } from './components.ts';
import { configurationOf } from './configuration.ts';
import { baseFiles } from './manifests.ts';

describe('a deployment', () => {
  it('has the bases in k8s-manifests that `npm run manifests` writes', () => {
    for (const [path, text] of Object.entries(baseFiles()))
      expect(readFileSync(`k8s-manifests/${path}`, 'utf8')).toBe(text);
  });

  it.each([
    ['topology', 'HA'],
    ['nodes', '21'],
    ['nodes', '1.5'],
    ['namespace', 'My own'],
    ['server', 'localhost:6443'],
  ])('refuses --%s %s', (flag, value) => {
    expect(() => choicesOf({ ...defaultFlags, [flag]: value })).toThrow(new RegExp(`^--${flag} .*"${value}"`));
  });

  it('gives a secret only to the components that need it', async () => {
    const names = { apiserver: ['apiserver'], nodes: { 'node-1': [] }, broker: ['nats'] };
    const certificates = await ensureClusterCertificates(new MemoryDisk(), names);
    invariant(certificates.broker, 'the broker has certificates');
    const secrets = { certificates, broker: certificates.broker, passwordKey: 'the key of all passwords' };
    const files = components.map((component) => configurationOf(component, choicesOf(defaultFlags), secrets));
    const holders = (secret: string) =>
      components.filter((_, index) => JSON.stringify(files[index]).includes(secret)).map(({ name }) => name);
    const lineOf = ({ key }: { key: string }) => key.split('\n')[2] ?? '';

    expect(holders(JSON.parse(files[1]?.['storage.json'] ?? '').bus.password)).toEqual(['nats', 'storage']);
    expect(holders(lineOf(certificates.apiserver))).toEqual(['apiserver']);
    expect(holders(lineOf(certificates.authority))).toEqual(['controller-manager']);
    expect(holders(lineOf(certificates.broker.server))).toEqual(['nats']);
    expect(holders(lineOf(certificates.admin))).toEqual([]);
    expect(holders(secrets.passwordKey)).toEqual([]);
  });
});
