import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';

const root = join(import.meta.dirname, '../..');

function nx(...words: string[]) {
  const args = [join(root, 'node_modules/nx/dist/bin/nx.js'), ...words, '--json'];
  return JSON.parse(execFileSync(process.execPath, args, { cwd: root, encoding: 'utf8' }));
}

const testedAfter = (file: string): string[] => nx('show', 'projects', '--affected', `--files=${file}`, '-t', 'test');

it('tests a changed service and its dependants, and no other package [1 of changes]', () => {
  const projects = testedAfter('apps/dns/src/index.ts');
  expect(projects.filter((name) => name.startsWith('@orrery/')).sort()).toEqual([
    '@orrery/cluster',
    '@orrery/deploy',
    '@orrery/dns',
    '@orrery/explore',
    '@orrery/orrery',
    '@orrery/sim',
    '@orrery/testing',
  ]);
  expect(projects).toContain('test-network');
});

it('tests the users of messages when a .proto file changes [1 of changes]', () => {
  expect(testedAfter('proto/orrery/raft/v1/raft.proto')).toContain('@orrery/storage');
});

it('runs only the checks of the manual when a page changes [1 of changes]', () => {
  expect(testedAfter('docs/performance.md')).toEqual(['tools']);
});

it('gives a service cached checks, an image and a way to run it', () => {
  const { targets } = nx('show', 'project', '@orrery/dns');
  const names = Object.keys(targets).sort();
  expect(names).toEqual(['build', 'image', 'lint', 'serve', 'test', 'typecheck']);
  expect(names.filter((name) => targets[name].cache)).toEqual(['build', 'lint', 'test', 'typecheck']);
});
