/** @needs root */
import { chownSync, lstatSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { runWithSetupModule } from './setup.fixture.ts';

describe('set-up and build under sudo', () => {
  const outputs = ['node_modules/a/index.js', '.nx/cache/1', 'apps/dns/dist/main.js', 'libs/api/src/generated/a.ts'];
  const clusterData = '.orrery/volumes/data';
  let checkout: string;
  const ownerOf = (path: string) => {
    const { uid, gid } = lstatSync(join(checkout, path));
    return `${uid}:${gid}`;
  };
  const underSudo = (work: string) =>
    runWithSetupModule(
      'sudo-caller.mjs',
      `await setup.returningFilesToCaller('.', async () => { ${work} })`,
      checkout,
      { SUDO_UID: '1234', SUDO_GID: '5678' },
    );

  beforeEach(() => {
    checkout = mkdtempSync(join(tmpdir(), 'orrery-sudo-'));
    for (const path of [...outputs, clusterData].map((name) => join(checkout, name))) {
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, '');
    }
    symlinkSync('../.orrery', join(checkout, 'node_modules/link'));
    chownSync(checkout, 1234, 5678);
  });
  afterEach(() => rmSync(checkout, { recursive: true }));

  it.each([
    ['success', '', { status: 0 }],
    ['a failure', 'throw new Error()', { status: 1 }],
    [
      'Ctrl-C',
      "process.kill(process.pid, 'SIGINT'); await new Promise(() => setInterval(() => {}, 1000))",
      { signal: 'SIGINT' },
    ],
  ])("return their files to the caller after %s, but not a cluster's data", (_name, work, outcome) => {
    expect(underSudo(work)).toMatchObject(outcome);
    expect(new Set([...outputs, ...outputs.map(dirname), 'node_modules/link'].map(ownerOf))).toEqual(
      new Set(['1234:5678']),
    );
    expect(['.orrery', clusterData].map(ownerOf)).toEqual(['0:0', '0:0']);
  });

  it("leave a checkout alone that is not the caller's", () => {
    chownSync(checkout, 0, 0);
    expect(underSudo('').status).toBe(0);
    expect(new Set(outputs.map(ownerOf))).toEqual(new Set(['0:0']));
  });
});
