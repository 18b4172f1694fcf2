/** @needs ps, kubectl */
import { afterAll, expect, it } from '@jest/globals';
import { User, untilRemoved } from '../support/command-user.ts';

const user = new User();
afterAll(() => user.leave());

it('an ephemeral cluster outlives the subshell that starts it, and goes when the script is killed', async () => {
  const script = user.start('sh', '-c', 'echo "$("$ORRERY" up --detach --ephemeral --port 0 --json | cat)"; read line');
  const { owner, kubeconfig, data, dashboard } = JSON.parse(await script.prints(/.*\n/));
  const getNodes = () => user.run('kubectl', '--kubeconfig', kubeconfig, 'get', 'nodes');
  expect(owner).toBe(script.child.pid);
  expect((await fetch(dashboard)).status).toBe(200);
  expect(await getNodes()).toMatch(/node-1 +Ready/);

  await script.stop('SIGKILL');
  await untilRemoved(data);
  expect(await user.run('ps', '-eo', 'args')).not.toContain(`run --data ${data}`);
});
