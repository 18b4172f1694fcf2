import { systemProcesses } from '@orrery/runtime';
import { answerTimeout } from '../cluster/chaos-cluster.ts';
import type { ProbeAnswer } from '../description/result.ts';
import { failing, ok } from './question.ts';

const outputBytesMax = 1024 * 1024;

/** Runs a command without a shell, with `variables` added to the environment. Throws where it cannot be started. */
export async function commandAnswer(
  [binary = '', ...args]: readonly string[],
  variables: Readonly<Record<string, string>>,
): Promise<ProbeAnswer> {
  const signal = AbortSignal.timeout(answerTimeout);
  const env = { ...(process.env as Record<string, string>), ...variables };
  const { exitCode, stdout, stderr } = await systemProcesses.run(binary, args, { env, signal, outputBytesMax });
  if (exitCode === 0) return ok();
  const lastLine = (stderr.trim() || stdout.trim()).split('\n').at(-1);
  return failing(signal.aborted ? 'timed out' : `exit code ${exitCode}${lastLine ? `: ${lastLine}` : ''}`);
}
