import { accessSync, constants, existsSync, statSync } from 'node:fs';
import { dirname, isAbsolute } from 'node:path';
import { clusterLayout } from '@orrery/cluster/basics';
import { fitsSocketAddress } from '@orrery/runtime';
import { StartError } from '../../drivers/native/launch.driver.ts';

/** Rejects a relative `--data` that alone exceeds a socket's address, as every release has. The length of the working directory does not count. */
export function checkDataPath(data: string | undefined): void {
  if (data === undefined || isAbsolute(data) || fitsSocketAddress(clusterLayout(data).adminSocket)) return;
  throw new StartError(`${data} is too long; choose a shorter path with --data, or an absolute one`);
}

/** Throws `StartError` where a file is in the way of the data directory, or where this user may not create it. */
export function checkCreatable(root: string): void {
  let nearest = root;
  while (!existsSync(nearest) && dirname(nearest) !== nearest) nearest = dirname(nearest);
  const advice = 'choose another data directory with --data';
  if (!statSync(nearest).isDirectory()) throw new StartError(`${nearest} is not a directory; ${advice}`);
  if (nearest === root) return;
  try {
    accessSync(nearest, constants.W_OK);
  } catch (cause) {
    throw new StartError(`cannot create ${root}: permission denied in ${nearest}; ${advice}`, { cause });
  }
}
