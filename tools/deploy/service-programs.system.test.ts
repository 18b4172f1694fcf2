import { execFileSync } from 'node:child_process';
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { programsFolder } from '../bundle/destination.ts';

it("a service's bundle is the same beside others, and none of them has its code", () => {
  const bundles = (...services: string[]) => {
    using directory = mkdtempDisposableSync(join(tmpdir(), 'orrery-programs-'));
    execFileSync(process.execPath, ['tools/deploy/service-programs.ts', directory.path, ...services]);
    return services.map((name) => readFileSync(join(directory.path, programsFolder, `${name}.js`), 'utf8'));
  };
  const together = bundles('scheduler', 'apiserver', 'dashboard');
  expect(together[0] === bundles('scheduler')[0]).toBe(true);
  expect(together.map((text) => text.includes('preempting to accommodate'))).toEqual([true, false, false]);
}, 120_000);
