/** @needs linux */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { RunMeter } from './file-meter.ts';

const burn = 'while (process.cpuUsage().user < 300_000);';

it('a file costs the CPU time of its worker and of the children that it has waited for', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'orrery-meter-'));
  const meter = new RunMeter(join(directory, 'costs'));
  const worker = `
    const { meterFile } = await import(${JSON.stringify(join(import.meta.dirname, 'file-meter.ts'))});
    const { spawnSync } = await import('node:child_process');
    const end = meterFile('busy.test.ts');
    spawnSync(process.execPath, ['-e', '${burn}']);
    end(2);
    meterFile('idle.test.ts')(0);`;
  meter.start();
  const env = { ...process.env, ...meter.variables };
  await once(spawn(process.execPath, ['--input-type=module', '-e', worker], { env, stdio: 'inherit' }), 'exit');
  const costs = meter.stop();
  rmSync(directory, { recursive: true });

  expect(costs.get('busy.test.ts')?.cpuSeconds).toBeGreaterThan(0.25);
  expect(costs.get('busy.test.ts')?.variationCount).toBe(2);
  expect(costs.get('idle.test.ts')?.cpuSeconds).toBeLessThan(0.25);
});
