import { caProblems, systemCas } from '@orrery/runtime/http';
import type { Terminal } from '../../terminal/terminal.ts';

/** Services read all files of this directory. It belongs to the container, so a CA that the host has dropped is gone at the next start. */
export const containerCaFile = '/etc/ssl/certs/orrery-host.pem';

let hasWarned = false;

/** The CAs that a native cluster on this host would trust, as PEM. */
export function hostCas(terminal: Terminal): string {
  if (!hasWarned) for (const problem of caProblems(process.env)) terminal.warn(problem);
  hasWarned = true;
  return `${systemCas(process.env).join('\n')}\n`;
}
