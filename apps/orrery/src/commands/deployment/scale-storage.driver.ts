import { UsageError } from '@orrery/cluster/basics';
import { currentState, possibleMembers, recordStorageReplicas } from '@orrery/deploy';
import type { Milliseconds } from '@orrery/runtime';
import { awaitVoters, resizeMembers } from '@orrery/storage';
import { DeploymentLink } from '../../drivers/deployment/deployment-link.driver.ts';
import { kubectl } from '../../drivers/deployment/kubectl.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';

const timeout: Milliseconds = 300_000;

/** `orrery deployment scale-storage`. A pod runs before it becomes a member, and stops only after its removal. */
export async function scaleStorage(directory: string, text: string, terminal: Terminal): Promise<void> {
  const { namespace, topology } = currentState(directory).flags;
  // The first members found the cluster, and cannot join it.
  const [count, least] = [Number(text), topology === 'ha' ? 3 : 1];
  if (!/^\d$/.test(text) || count < least || count > possibleMembers.length)
    throw new UsageError(`this deployment takes ${least} to ${possibleMembers.length} storage members, not "${text}"`);
  await using link = await DeploymentLink.open(directory);
  const { subjects, host } = link;
  if (link.platform.name !== 'Kubernetes')
    throw new UsageError('with Compose, storage has the members of its topology');
  const members = possibleMembers.slice(0, count);
  const scale = async () => {
    const files = await recordStorageReplicas(directory, count);
    await link.platform.live?.deliver(new Map([...files].filter(([component]) => component === 'storage')));
    await kubectl(namespace, ['scale', 'statefulset/storage', `--replicas=${count}`]);
  };
  const running = Number(await kubectl(namespace, ['get', 'statefulset/storage', '-o=jsonpath={.spec.replicas}']));
  const connection = { bus: await link.bus('storage'), subjects, host };
  if (count > running) await scale();
  for await (const step of resizeMembers({ ...connection, bus: await link.bus('apiserver') }, members, timeout))
    terminal.note(step);
  await scale();
  const claims = possibleMembers.slice(count).map((name) => `pvc/data-${name}`);
  if (claims.length > 0) await kubectl(namespace, ['delete', '--ignore-not-found', '--timeout=5m', ...claims]);
  await awaitVoters({ ...connection, members }, timeout);
  terminal.result({ members }, `storage has the members ${members.join(', ')}`);
}
