import { exitWith } from './exit-with.ts';
import { asEtcd } from './other-tools/envtest/as-etcd.driver.ts';
import { systemTerminal } from './terminal/system-terminal.driver.ts';

/** The entry of envtest's etcd. It does without the command line's parser, which takes longer to load than all of an etcd in standby. */
export async function main(etcdArguments: readonly string[]): Promise<void> {
  try {
    await asEtcd(etcdArguments, systemTerminal(false));
    process.exit(0);
  } catch (error) {
    exitWith(error);
  }
}
