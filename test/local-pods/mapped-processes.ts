import type { MappingReport } from '../../apps/orrery/src/launcher/local-binaries.ts';
import type { User } from '../support/command-user.ts';
import { eventually } from '../support/eventually.ts';

/** `cluster`: the flags that choose it. */
export async function mappingsOf(user: User, ...cluster: string[]): Promise<MappingReport> {
  return JSON.parse(await user.orrery('image', 'mappings', '--json', ...cluster));
}

/** Waits until that many containers run a local binary, and returns their PIDs. */
export async function untilProcesses(user: User, count: number, ...cluster: string[]): Promise<number[]> {
  let pids: number[] = [];
  await eventually(`${count} local binaries run`, async () => {
    const { mappings } = await mappingsOf(user, ...cluster);
    pids = mappings.flatMap(({ containers }) => containers).flatMap(({ pid }) => pid ?? []);
    return pids.length === count;
  });
  return pids;
}
