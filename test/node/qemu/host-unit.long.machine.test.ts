/**
 * @needs qemu-system-x86_64, depmod, mkfs.ext4, systemctl, curl
 * @ordered
 */
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { repository } from '../../support/orrery-command.ts';
import { webPod, webService } from '../../support/web.fixture.ts';
import { Guest, guestFolder } from './guest.ts';

/** By the host's clock, for emulation on a busy machine. */
jest.setTimeout(40 * 60_000);

const guest = new Guest();
const data = `${guestFolder}/the data`;
const orrery = `node "${repository}/apps/orrery/bin/orrery.js" --data "${data}"`;
const bootId = () => guest.run('cat /proc/sys/kernel/random/boot_id');
const page = () =>
  guest.run(`turn=0; until curl -fs --max-time 2 http://10.96.0.80/; do
    [ $((turn += 1)) -lt 90 ] || { systemctl list-jobs; journalctl -n 60; exit 1; }; sleep 2; done`);

beforeAll(() => guest.boot());
afterAll(() => guest.remove());

it('orrery host unit prints a unit that systemd accepts', async () => {
  await guest.run(`${orrery} up --containers runc --node-ip 192.0.2.2`);
  const items = [webPod('web', 'node-1'), webService('web', 'web', 80)];
  await guest.run(
    `kubectl --kubeconfig "${data}/kubeconfig" create --validate=false -f -`,
    JSON.stringify({ apiVersion: 'v1', kind: 'List', items }),
  );
  expect(await page()).toBe('web\n');

  await guest.run(`${orrery} host unit > /etc/systemd/system/orrery.service; systemctl enable orrery`);

  expect(await guest.run('systemd-analyze verify /etc/systemd/system/orrery.service 2>&1')).not.toContain('orrery');
  // These would empty /tmp, where the checkout may be, or scan the host's files.
  await guest.run('systemctl mask --no-reload systemd-tmpfiles-setup tmp.mount ldconfig timers.target');
  // The guest boots only its agent otherwise.
  await guest.run('systemctl add-wants guest-agent.service multi-user.target; sync');
});

it.each([
  ['a power cut', () => guest.powerCycle()],
  ['a reboot', () => guest.reboot()],
])('the unit brings the host and its pod back after %s', async (_, restart) => {
  const before = await bootId();

  await restart();

  expect(await bootId()).not.toBe(before);
  expect(await page()).toBe('web\n');
  expect(await guest.run('systemctl show --property=NRestarts,ActiveState orrery')).toBe(
    'NRestarts=0\nActiveState=active\n',
  );
});

it('a restart of the unit keeps the pod, and a stop ends it', async () => {
  const servers = () => guest.run('pgrep -f "[h]ttpd" || true');
  const before = await servers();

  await guest.run(`systemctl restart orrery; turn=0; until journalctl -bu orrery | grep -q 'staying with'; do
    [ $((turn += 1)) -lt 90 ] || { journalctl -n 60; exit 1; }; sleep 2; done`);

  expect([before, await servers()]).toEqual([expect.stringMatching(/^\d+/), before]);
  await guest.run('systemctl stop orrery');
  expect(await servers()).toBe('');
});
