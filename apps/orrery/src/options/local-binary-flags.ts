import { UsageError } from '@orrery/cluster/basics';
import type { Flags } from '../command-line/command.ts';

/** Never passed on as arguments, which every user of the host can read: see `writeRunChoice`. */
export const localBinaryFlags = {
  run: { value: 'IMAGE=COMMAND', multiple: true, about: 'containers of this image run a local binary; repeatable' },
  'run-env': {
    value: 'NAME[=VALUE]',
    multiple: true,
    about: 'an environment variable for the binary, by default with its current value; repeatable',
  },
  'run-mode': {
    value: 'auto|namespaces|plain',
    about:
      'namespaces: such pods have their own mounts and IP\nauto: plain processes where the host denies that (default)',
  },
} satisfies Flags;

/** For `--driver docker`. Throws `UsageError`. */
export function refuseLocalBinaries(given: object): void {
  const local = Object.keys(localBinaryFlags).find((flag) => flag in given);
  if (local)
    throw new UsageError(`--driver docker cannot have --${local}: this host's binaries cannot run in the container`);
}
