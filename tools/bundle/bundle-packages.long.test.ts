import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';

const root = fileURLToPath(new URL('../..', import.meta.url));

describe('a program that imports the packages of a built checkout', () => {
  let folder: string;
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'orrery-checkout-'));
    symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'));
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  const node = (...args: string[]) => promisify(execFile)(process.execPath, args, { cwd: folder });
  const printed = async (program: string, ...flags: string[]) =>
    JSON.parse((await node(...flags, '--input-type=module', '--eval', program)).stdout);

  it('finds in the bundle all that the compiled modules export', async () => {
    const program = `
      import { packageEntries } from ${JSON.stringify(join(root, 'tools/bundle/package-entries.ts'))};
      const names = {};
      for (const { specifier } of packageEntries()) names[specifier] = Object.keys(await import(specifier));
      const bundled = Object.keys(names).filter((specifier) => import.meta.resolve(specifier).includes('from-bundle'));
      console.log(JSON.stringify({ names, bundled }));`;
    const compiled = await printed(program, '--no-experimental-require-module');
    expect(compiled).toMatchObject({ bundled: [], names: { '@orrery/api': expect.arrayContaining(['Pod']) } });
    // That entry needs an optional peer dependency, which the bundle must not load.
    const bundled = Object.keys(compiled.names).filter((name) => name !== '@orrery/testing/testcontainers');
    expect(await printed(program)).toEqual({ ...compiled, bundled });
  });

  it('has the same Nest as they have, also where it loads both at once', async () => {
    const program = `
      const [{ Server }, { BusServer }] = await Promise.all([import('@nestjs/microservices'), import('@orrery/bus/nest')]);
      console.log(BusServer.prototype instanceof Server);`;
    expect(await printed(program)).toBe(true);
  });

  it("runs a cluster in a Jest of its own, with that one's errors [long]", async () => {
    const test = `
      import { Namespace } from '@orrery/api';
      import { startCluster } from '@orrery/testing';
      test('a cluster', async () => {
        const cluster = await startCluster({ storage: 'orrery' });
        const refusal = await cluster.api.create(Namespace, { metadata: { name: 'default' } }).catch((error) => error);
        await cluster.close();
        expect(refusal).toBeInstanceOf(Error);
      }, 60_000);`;
    writeFileSync(join(folder, 'cluster.test.mjs'), test);
    const config = { testMatch: ['**/*.test.mjs'], transform: {}, cacheDirectory: join(folder, 'cache') };
    writeFileSync(join(folder, 'package.json'), JSON.stringify({ jest: config }));
    const { stderr } = await node('--experimental-vm-modules', 'node_modules/jest/bin/jest.js', '--no-colors');
    expect(stderr).toMatch(/^Tests: +1 passed, 1 total$/m);
  });
});
