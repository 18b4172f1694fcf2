import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { User } from '../support/command-user.ts';

const user = new User();
afterAll(() => user.leave());

it("leaves the dashboard's default port free with --port 0, in a fork and in an import", async () => {
  // A copy may have no node.
  writeFileSync(
    join(user.home, 'dump.json'),
    JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'far', uid: 'far-1' } }),
  );
  await user.orrery('up', 'first', '--bus=memory', '--containers=simulated', '--port=0');
  await user.orrery('fork', 'forked', '--name=first');
  await user.orrery('import', 'imported', 'dump.json');
  for (const name of ['first', 'forked', 'imported']) {
    const { url } = JSON.parse(await user.orrery('dashboard', `--name=${name}`, '--json'));
    expect(new URL(url).port).not.toBe('6480');
    expect((await fetch(url)).status).toBe(200);
  }
});
