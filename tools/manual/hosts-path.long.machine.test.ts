/**
 * @needs go, curl, mkfs.ext4, losetup, perl
 * @ordered
 */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { addressOf } from '../../test/hosts/harness/host.ts';
import { HostCluster } from '../../test/hosts/harness/host-cluster.ts';
import { HostNetwork } from '../../test/hosts/harness/host-network.ts';
import { succeeded } from '../../test/support/orrery-command.ts';
import { MarkdownPage, repository } from './markdown-page.ts';
import { pageTimeoutMs } from './reader.ts';
import { matchesOutput, parseTranscript } from './transcript.ts';

jest.setTimeout(pageTimeoutMs);

const network = new HostNetwork(6);
const cluster = new HostCluster(network);
let first = network.host(1);
let variables = '';

/** On the host `first`. The hosts have no sshd, so the argument of `ssh` is expanded there, and run on the other one. */
async function type(command: string): Promise<string> {
  const [, number, remote] = /^ssh \S+\.(\d) (.*)/.exec(command) ?? [];
  if (remote) return network.host(Number(number)).shell(`exec 2>&1; ${await first.shell(`echo ${remote}`)}`);
  if (!command.startsWith('export ')) return first.shell(`exec 2>&1\n${variables}\n${command}`);
  variables = await first.shell(`${variables}\n${command}\nexport -p`);
  return '';
}

function blocksOf(page: string): string[] {
  const blocks = new MarkdownPage(page).blocks('console');
  return blocks.map((block) => block.replaceAll(/192\.0\.2\.(\d+)/g, (_, number) => addressOf(Number(number))));
}

/** Resolves with the steps that print something else. */
async function follow(blocks: readonly string[]): Promise<object[]> {
  const steps = blocks.flatMap(parseTranscript);
  expect(steps).not.toHaveLength(0);
  const differences = [];
  for (const step of steps) {
    const actual = await type(step.command);
    if (!matchesOutput(step.output, actual)) differences.push({ ...step, actual });
  }
  return differences;
}

beforeAll(async () => network.start(await cluster.install()));
afterAll(() => cluster.remove());

it('the path that builds a cluster of five hosts prints what it shows', async () => {
  await first.shell(
    'cp "$1" shop.yaml',
    process.env.ORRERY_APPLICATION ?? join(repository, 'k8s-manifests/examples/shop.yaml'),
  );
  expect(await follow(blocksOf('docs/paths/hosts.md'))).toEqual([]);
});

it('the path that recovers it from the loss of all servers prints what it shows', async () => {
  const [before = '', ...after] = blocksOf('docs/paths/recovery.md');
  [first, variables] = [network.host(2), ''];
  expect(await follow([before])).toEqual([]);
  const backup = await first.shell('tar -cz saved | base64');
  for (const number of [2, 3]) await network.host(number).cutPower();

  [first, variables] = [network.host(6), ''];
  succeeded(await first.run(['sh', '-c', 'base64 -d | tar -xz'], backup));
  expect(await follow(after)).toEqual([]);
});
