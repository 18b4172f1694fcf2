import type { TestMachine } from './test-machine.ts';

/** What `orrery doctor --cluster --json` prints, and its exit code. */
export interface DoctorReport {
  readonly exitCode: number | null;
  readonly ok: boolean;
  readonly complete: boolean;
  readonly checks: readonly { step: string; state: string; from?: string; to?: string; cause?: string }[];
  readonly cures: readonly { cause: string; fixes: readonly { text: string; command?: string }[] }[];
}

export async function doctorCluster(machine: TestMachine): Promise<DoctorReport> {
  const command = [...machine.orreryCommand, 'doctor', '--cluster', '--json'];
  const { exitCode, stdout, stderr } = await machine.run(command, '', 200_000);
  if (stdout === '') throw new Error(`doctor has printed no report: ${stderr}`);
  return { exitCode, ...JSON.parse(stdout) };
}

/** Each as `STEP FROM>TO CAUSE`, sorted. */
export function failuresOf({ checks }: DoctorReport, onlyStep?: string): string[] {
  return checks
    .filter(({ step, state }) => state === 'failed' && step === (onlyStep ?? step))
    .map(({ step, from = '', to = '', cause }) => `${step} ${from}>${to} ${cause}`)
    .sort();
}

/** The command of the fix whose text has this word. */
export function fixOf({ cures }: DoctorReport, cause: string, word: string): string {
  const command = cures.find((cure) => cure.cause === cause)?.fixes.find(({ text }) => text.includes(word))?.command;
  if (command === undefined) throw new Error(`no fix for ${cause} mentions ${word}: ${JSON.stringify(cures)}`);
  return command;
}

export function doctorNamespaces(machine: TestMachine): Promise<string> {
  return machine.kubectl('get', 'namespaces', '-l', 'orrery.dev/doctor', '-o', 'name');
}
