import { afterAll, expect, it } from '@jest/globals';
import type { HostCheck } from '../../apps/orrery/src/host/host-checks.ts';
import { User } from '../support/command-user.ts';

const user = new User();
afterAll(() => user.leave());

it('orrery doctor prints every check with the fix of each failed one, and makes no data folder', async () => {
  const { checks, up } = JSON.parse(await user.orrery('doctor', '--json')) as { checks: HostCheck[]; up: object };
  const text = await user.orrery('doctor');
  const has = (feature: string) => checks.every(({ ok, neededFor }) => ok || neededFor !== feature);

  expect(up).toEqual({
    bus: has('nats') ? 'nats' : 'memory',
    containers: has('nats') && has('containers') ? 'runc' : 'simulated',
  });
  for (const { ok, detail, fix } of checks) expect(text).toContain(ok ? detail : `${detail}\n           fix: ${fix}`);
  expect(await user.run('ls', '-A')).not.toContain('.orrery');
});

it('orrery doctor finds kubectl [needs kubectl]', async () => {
  const { checks } = JSON.parse(await user.orrery('doctor', '--json'));
  expect(checks).toContainEqual({ name: 'kubectl', neededFor: 'optional', ok: true, detail: expect.any(String) });
});
