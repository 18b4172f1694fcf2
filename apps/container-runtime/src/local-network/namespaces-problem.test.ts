/** @needs linux, unshare, nsenter, ip, mount, hostname */
import { describe, expect, it } from '@jest/globals';
import { nodeProgram, systemProcesses } from '@orrery/runtime';

/** The result in a user namespace of its own, after a shell command there. */
async function problemAfter(setUp: string): Promise<string> {
  const { command, args } = nodeProgram(import.meta.url, 'namespaces-problem.driver');
  const script =
    'import(process.argv[1]).then((driver) => driver.namespacesProblem()).then(JSON.stringify).then(console.log)';
  const shell = ['sh', '-ec', `${setUp}; exec "$@"`, 'sh'];
  const { stdout, stderr } = await systemProcesses.run('unshare', ['-Ur', ...shell, command, '-e', script, ...args]);
  return stdout + stderr;
}

describe('namespacesProblem', () => {
  it.each([
    ['a missing binary', 'PATH=/nowhere', 'unshare is not on PATH: install the package util-linux'],
    ['a restricting sysctl', 'echo 0 > /proc/sys/user/max_user_namespaces', 'the sysctl user.max_user_namespaces is 0'],
    [
      'that sysctl as a field',
      'echo 0 > /proc/sys/user/max_user_namespaces',
      '"sysctl":{"name":"user.max_user_namespaces","value":"0"}',
    ],
  ])('names %s', async (_, setUp, problem) => {
    expect(await problemAfter(setUp)).toContain(problem);
  });
});
