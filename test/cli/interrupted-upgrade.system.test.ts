/** @needs linux */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { processFacts } from '@orrery/cluster/basics';
import { openRecording } from '@orrery/history';
import { otherLaunchers } from '../../apps/orrery/src/data-directory/folder-lock.driver.ts';
import { orreryScript, User } from '../support/command-user.ts';
import { eventually } from '../support/eventually.ts';

const user = new User();
const data = join(user.home, '.orrery');
/** While this file exists, no launcher gets ready. */
const gate = join(user.home, 'gate');
const orrery = (line: string) => user.orrery(...line.split(' '));
const upgradeTo = (version: string) => user.start(orreryScript, 'upgrade', '--kubernetes-version', version);

beforeAll(async () => {
  writeFileSync(
    join(user.home, 'gated.mjs'),
    `import { existsSync } from 'node:fs';
    import { setTimeout } from 'node:timers/promises';
    while (existsSync('gate')) await setTimeout(50);
    export default class Gated { name = 'Gated'; consider() {} }`,
  );
  const api = '--kubernetes-version 1.33 --runtime-config networking.k8s.io/v1beta1=true';
  await orrery(`up --bus memory --port 0 --scheduler-plugin Gated=gated.mjs ${api}`);
});
afterAll(() => user.leave());

async function goesOnWithoutItsCommand(): Promise<void> {
  const [old] = otherLaunchers(data);
  const command = upgradeTo('1.34');
  await command.prints(/stopping the old launcher/);
  await command.stop('SIGKILL');
  await eventually('the old launcher has exited', async () => !processFacts(old?.processId ?? process.pid));
  await eventually('all is healthy', async () => Boolean(await orrery('status --check')));
}

/** A later upgrade keeps `--owner`. */
async function isCompletedByUp(): Promise<void> {
  writeFileSync(gate, '');
  const command = upgradeTo('1.38');
  await command.prints(/starting the new services/);
  for (const { processId } of otherLaunchers(data)) process.kill(processId, 'SIGKILL');
  expect((await command.ended).stderr).toMatch(/killed by SIGKILL\n.*orrery up completes the upgrade/);
  rmSync(gate);
  const owner = user.start(process.execPath, '-e', 'process.stdin.resume()');
  expect(await orrery(`up --owner ${owner.child.pid}`)).toContain('Kubernetes 1.38');

  const { pid } = JSON.parse(await orrery('upgrade --json'));
  await orrery('status');
  await owner.stop();
  await eventually('the cluster has stopped', async () => !processFacts(pid));
}

it('an upgrade survives the death of its command and of its launcher, and is in the history once', async () => {
  await goesOnWithoutItsCommand();
  await isCompletedByUp();
  const history = await openRecording(join(data, 'services/recorder-1'));
  expect((await history.operations()).filter(({ kind }) => kind === 'upgrade')).toMatchObject([
    { versions: { from: '1.33', to: '1.34' } },
    { versions: { from: '1.34', to: '1.38' } },
    { subject: expect.stringContaining('Orrery') },
  ]);
});
