import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { transformSync } from 'esbuild';
import { FsTree } from 'nx/src/generators/tree';
import { addController } from './controller.ts';
import { addService } from './service.ts';

const checkout = () => new FsTree(join(import.meta.dirname, '../../..'), false);

it.each([
  [
    'controller',
    addController,
    'controllers.ts controller-accounts.ts default-controller-roles.ts controller-scenarios.ts',
  ],
  ['service', addService, 'services.ts architecture.md'],
])('the generator of a %s registers it, with valid TypeScript', (_, generate, registries) => {
  const tree = checkout();
  generate(tree, { name: 'tide-table' });
  const changes = tree.listChanges();
  const updated = changes.filter(({ type, content }) => type === 'UPDATE' && content?.includes('tide-table'));
  expect(updated.map(({ path }) => path.split('/').at(-1)).join(' ')).toBe(registries);
  for (const { path, content } of changes) if (path.endsWith('.ts')) transformSync(String(content), { loader: 'ts' });
});

it.each([
  [addController, 'job', 'choose another name'],
  [addController, 'garbage-collector-controller', 'choose another name'],
  [addService, 'dns', 'choose another name'],
  [addService, 'client', 'choose another name'],
  [addService, '../up', 'letters, digits and dashes'],
])('%p rejects the name %s', (generate, name, message) => {
  expect(() => generate(checkout(), { name })).toThrow(message);
});
