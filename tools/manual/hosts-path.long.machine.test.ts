/** @needs go, curl, mkfs.ext4, losetup, perl */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { addressOf } from '../../test/hosts/harness/host.ts';
import { HostCluster } from '../../test/hosts/harness/host-cluster.ts';
import { HostNetwork } from '../../test/hosts/harness/host-network.ts';
import { MarkdownPage, repository } from './markdown-page.ts';
import { pageTimeoutMs } from './reader.ts';
import { matchesOutput, parseTranscript } from './transcript.ts';

jest.setTimeout(pageTimeoutMs);

const network = new HostNetwork(5);
const cluster = new HostCluster(network);
const first = network.host(1);
let variables = '';

/** On the first host. The hosts have no sshd, so the argument of `ssh` is expanded there, and run on the other one. */
async function type(command: string): Promise<string> {
  const [, number, remote] = /^ssh \S+\.(\d) (.*)/.exec(command) ?? [];
  if (remote) return network.host(Number(number)).shell(`exec 2>&1; ${await first.shell(`echo ${remote}`)}`);
  if (!command.startsWith('export ')) return first.shell(`exec 2>&1\n${variables}\n${command}`);
  variables = await first.shell(`${variables}\n${command}\nexport -p`);
  return '';
}

beforeAll(async () => network.start(await cluster.install()));
afterAll(() => cluster.remove());

it('the path that builds a cluster of five hosts prints what it shows', async () => {
  await first.shell(
    'cp "$1" shop.yaml',
    process.env.ORRERY_APPLICATION ?? join(repository, 'k8s-manifests/examples/shop.yaml'),
  );
  const steps = new MarkdownPage('docs/paths/hosts.md')
    .blocks('console')
    .flatMap((block) =>
      parseTranscript(block.replaceAll(/192\.0\.2\.(\d+)/g, (_, number) => addressOf(Number(number)))),
    );
  const differences = [];
  for (const step of steps) {
    const actual = await type(step.command);
    if (!matchesOutput(step.output, actual)) differences.push({ ...step, actual });
  }
  expect(steps).not.toHaveLength(0);
  expect(differences).toEqual([]);
});
