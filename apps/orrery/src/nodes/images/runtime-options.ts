import { join } from 'node:path';
import { readNodeOptions } from '@orrery/container-runtime';
import type { Terminal } from '../../terminal/terminal.ts';

/** Prints the wrong values in `container-runtime.json`. The file need not exist, and the nodes report one that they cannot start with. */
export async function warnOfRuntimeOptions(root: string, terminal: Terminal): Promise<void> {
  const warn = (problem: string) => terminal.warn(problem);
  await readNodeOptions(join(root, 'container-runtime.json'), warn).catch(() => undefined);
}
