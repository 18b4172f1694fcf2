import type { ProcessIo } from './runtime-driver.ts';

/**
 * Whether an attach session ends when its client's input does, as with containerd. The exception is a client without a terminal whose input was the
 * container's only one: it waits for the container's last output.
 */
export function endsWithInput(io: ProcessIo, { stdinOnce }: { readonly stdinOnce: boolean }): boolean {
  const hasTerminal = io.resize !== undefined;
  return hasTerminal || !stdinOnce;
}
