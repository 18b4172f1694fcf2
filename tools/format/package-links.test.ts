import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { linkPackages } from './package-links.ts';

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'orrery-links-'));
  write('tsconfig.json', { references: [{ path: 'libs/service' }] });
  write('package-lock.json', { packages: {} });
  addPackage('libs/service', '');
  addPackage('apps/orrery', "import { service } from '@orrery/service';\nimport { dns } from '@orrery/dns';\n");
  addPackage('libs/cluster', '');
  addPackage('apps/dns', "export type { Service } from '@orrery/service';\n");
  addPackage('libs/testing', "import { planCluster } from '@orrery/cluster';\n");
});
afterEach(() => rmSync(root, { recursive: true }));

function write(path: string, content: unknown): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), typeof content === 'string' ? content : JSON.stringify(content));
}
function addPackage(folder: string, source: string): void {
  write(`${folder}/package.json`, { name: `@orrery/${folder.split('/')[1]}`, version: '0.1.0' });
  write(`${folder}/tsconfig.json`, { include: ['src'] });
  write(`${folder}/src/index.ts`, source);
}
const read = (path: string) => JSON.parse(readFileSync(join(root, path), 'utf8'));

it('has packages name what their files import, and who builds on the launcher every service', () => {
  linkPackages(root);
  expect(read('apps/orrery/package.json').dependencies).toEqual({ '@orrery/dns': '0.1.0', '@orrery/service': '0.1.0' });
  expect(read('apps/orrery/tsconfig.json').references).toEqual([{ path: '../../libs/service' }, { path: '../dns' }]);
  expect(Object.keys(read('libs/testing/package.json').dependencies)).toEqual(['@orrery/cluster', '@orrery/dns']);
  expect(read('package-lock.json').packages['apps/dns'].dependencies).toEqual({ '@orrery/service': '0.1.0' });
  expect(read('package-lock.json').packages['node_modules/@orrery/dns']).toEqual({ resolved: 'apps/dns', link: true });
  expect(read('tsconfig.json').references).toHaveLength(5);
});

it('changes nothing where nothing is missing', () => {
  linkPackages(root);
  expect(linkPackages(root)).toEqual([]);
});
