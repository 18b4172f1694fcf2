import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { PROTOCOL_VERSION } from '@orrery/bus';
import { serveAdmin } from '../../../apps/orrery/src/channels/admin/admin-socket.driver.ts';
import { orreryScript } from '../../support/command-user.ts';
import { run } from '../../support/orrery-command.ts';

it.each([
  [PROTOCOL_VERSION + 1, 'there is no downgrade'],
  [PROTOCOL_VERSION - 2, 'upgrade one release at a time'],
])(
  'orrery upgrade only asks a cluster of version %i for that, and says: %s',
  async (version, message) => {
    const data = mkdtempSync(join(tmpdir(), 'orrery-refusal-'));
    mkdirSync(join(data, 'run'));
    writeFileSync(join(data, 'cluster.json'), '{}');
    const asked: string[] = [];
    // No such release exists: this is all that its launcher would say.
    const launcher = await serveAdmin(join(data, 'run/orrery.sock'), async (path) => {
      asked.push(path);
      return version;
    });
    const { exitCode, stderr } = await run(process.execPath, [orreryScript, 'upgrade', '--data', data]);
    await launcher.stop();
    rmSync(data, { recursive: true });
    expect([exitCode, stderr, asked]).toEqual([1, expect.stringContaining(message), ['/protocol-version']]);
  },
  30_000,
);
