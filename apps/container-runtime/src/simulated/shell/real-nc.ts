import type { NetworkArguments } from './network-arguments.ts';
import { fail, type Process } from './process.ts';
import { allowOnly, durationOf, numberOf } from './real-request.ts';
import { awaited, print, type Steps } from './shell-world.ts';

/** busybox's nc towards a pod that runs a local binary. Throws `NotSupported`. */
export async function* realNc(args: NetworkArguments, process: Process): Steps {
  allowOnly(args, [...'4Nnvwz'], 2);
  const {
    flags,
    values,
    rest: [host = '', port = ''],
  } = args;
  const timeout = durationOf(values.get('w'));
  const { address, peer } = await process.world.network.connect(host, numberOf(port));
  if (address === undefined) return yield* fail(`nc: bad address '${host}'\n`, 1);
  const dial = peer?.dial;
  const { converse } = await import('./real-connection.driver.ts');
  const received = yield* awaited(async ({ input, until }) => {
    const sent = process.input ? [process.input] : (input ?? []);
    return dial && converse((signal) => dial(host, signal), flags.has('z') ? undefined : sent, timeout, until);
  });
  if (!received) return yield* fail(`nc: can't connect to remote host (${address}): Connection refused\n`, 1);
  if (flags.has('v')) yield print(`${host} (${address}:${port}) open\n`, 'stderr');
  for (;;) {
    const { done, value } = yield* awaited(() => received.next());
    if (done) return 0;
    yield { do: 'print', to: 'stdout', bytes: value };
  }
}
