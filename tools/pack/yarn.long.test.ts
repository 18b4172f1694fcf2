import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { UserProject } from './user-project.ts';

jest.setTimeout(400_000);

const folder = mkdtempSync(join(tmpdir(), 'orrery-test-yarn-'));

beforeAll(() => new UserProject(join(folder, 'yarn')).install('@yarnpkg/cli-dist@4.19.0'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe.each(['commonjs', 'module'])("with Yarn's Plug'n'Play, a project of type %s", (type) => {
  const project = new UserProject(join(folder, type));
  const yarn = (...args: string[]) => project.run('yarn', args);
  Object.assign(project.env, {
    HOME: folder,
    PATH: [join(folder, 'yarn/node_modules/.bin'), project.env.PATH].join(delimiter),
    YARN_ENABLE_TELEMETRY: '0',
    YARN_ENABLE_NETWORK: '0',
  });

  beforeAll(async () => {
    writeFileSync(join(project.folder, 'package.json'), JSON.stringify({ type }));
    writeFileSync(join(project.folder, 'yarn.lock'), '');
    await yarn('add', '--dev', `orrery@file:${await project.pack()}`);
    expect(existsSync(join(project.folder, '.pnp.cjs'))).toBe(true);
  });

  it('writes scripts for envtest and kind that run without Yarn', async () => {
    await yarn('exec', 'orrery envtest bin && orrery kind bin');
    expect(await project.run('sh', ['-ec', 'bin/etcd --version; bin/kind version'])).toMatch(/^orrery .*\nkind v/);
  });

  if (type === 'commonjs')
    it('runs startCluster(), up and envtest', async () => {
      expect(await yarn('node', '--test-reporter=tap', join(import.meta.dirname, 'smoke.mjs'))).toContain('# pass 3');
    });
  else
    it('imports the test library', async () => {
      const script = `import { startCluster } from 'orrery/testing';
        import { Namespace } from 'orrery/api';
        const cluster = await startCluster();
        console.log((await cluster.api.get(Namespace, { name: 'default' })).status.phase);
        await cluster.close();`;
      writeFileSync(join(project.folder, 'cluster.js'), script);
      expect(await yarn('node', 'cluster.js')).toContain('Active');
    });
});
