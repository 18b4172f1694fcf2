import { execFileSync } from 'node:child_process';
import { chmodSync, cpSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';

describe.each([false, true])('the code cache of a script with isRelease: %s', (isRelease) => {
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'orrery-script-'));
  });
  afterEach(() => rmSync(folder, { recursive: true, force: true }));

  const node = (program: string) =>
    execFileSync(process.execPath, ['--eval', program], { cwd: import.meta.dirname, encoding: 'utf8' }).trim();

  function bundle(result: string): void {
    const source = join(folder, 'entry.ts');
    writeFileSync(source, `export const startCluster = async () => '${result}';`);
    const args = [{ folder, isRelease }, 'product.js', [{ specifier: 'testing', source }]];
    node(`require('./bundle-script.ts').bundleScript(...${JSON.stringify(args)})`);
  }

  const startCluster = () =>
    node(`require('./load-product.cjs').loadEntry(${JSON.stringify(join(folder, 'product.js'))}, 'testing')
      .startCluster().then(console.log)`);

  it('is written by the first cluster, and never used for another script of the same length', () => {
    bundle('old');
    expect(startCluster()).toBe('old');
    expect(readdirSync(join(folder, 'compiled'))).toHaveLength(1);

    // A process that still runs the old script may write its cache after the new one is bundled.
    cpSync(join(folder, 'compiled'), join(folder, 'late'), { recursive: true });
    bundle('new');
    cpSync(join(folder, 'late'), join(folder, 'compiled'), { recursive: true });
    expect(startCluster()).toBe('new');
  });

  it("is kept in the user's cache directory where the package cannot be written to", () => {
    bundle('any');
    // A file in its place stops root too.
    writeFileSync(join(folder, 'compiled'), '');
    chmodSync(folder, 0o777);
    const lacksCache = () =>
      node(`const { CachedScript } = require('./cached-script.cjs');
        process.env.XDG_CACHE_HOME = ${JSON.stringify(join(folder, 'cache'))};
        if (process.getuid() === 0) process.setuid(65534);
        const script = new CachedScript(${JSON.stringify(join(folder, 'product.js'))});
        script.run({});
        console.log(String(script.lacksCache));
        script.keepCache();`);
    expect([lacksCache(), lacksCache()]).toEqual(['true', 'false']);
    expect(readdirSync(join(folder, 'cache/orrery/compiled'))).toHaveLength(1);
  });
});
