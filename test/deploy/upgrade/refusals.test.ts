import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { PROTOCOL_VERSION } from '@orrery/bus';
import { serveAdmin } from '../../../apps/orrery/src/channels/admin/admin-socket.driver.ts';
import { orreryScript } from '../../support/command-user.ts';
import { run } from '../../support/orrery-command.ts';

// No build of these releases is at hand: this is all that their launchers would say.
it.each([
  [{ '/protocol-version': PROTOCOL_VERSION + 1 }, 'there is no downgrade'],
  [{ '/protocol-version': PROTOCOL_VERSION - 2 }, 'upgrade one release at a time'],
  [
    { '/protocol-version': PROTOCOL_VERSION, '/build': { version: '0.4.0' } },
    'stop it with orrery down, and start it with orrery up',
  ],
] as [Record<string, unknown>, string][])(
  'orrery upgrade asks a cluster for no more than %j, and says: %s',
  async (responses, message) => {
    const data = mkdtempSync(join(tmpdir(), 'orrery-refusal-'));
    mkdirSync(join(data, 'run'));
    writeFileSync(join(data, 'cluster.json'), '{}');
    const asked: string[] = [];
    const launcher = await serveAdmin(join(data, 'run/orrery.sock'), async (path) => {
      asked.push(path);
      return responses[path];
    });
    const { exitCode, stderr } = await run(process.execPath, [orreryScript, 'upgrade', '--data', data]);
    await launcher.stop();
    rmSync(data, { recursive: true });
    expect([exitCode, stderr, asked]).toEqual([1, expect.stringContaining(message), Object.keys(responses)]);
  },
  30_000,
);
