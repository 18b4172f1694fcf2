import type { Call } from '../../command-line/command.ts';
import { quoted } from '../../terminal/quoted.ts';
import type { sweepFlags } from './chaos-flags.ts';

const kept = ['with', 'duration', 'name', 'data', 'deployment', 'bus-file'] as const;

/** The line that says how to run one cell of a sweep alone. */
export function repeatLine({ given = {} }: Call<typeof sweepFlags>, service: string, fault: string): string {
  const values: Partial<Record<(typeof kept)[number], string>> = given;
  const flags = kept.flatMap((flag) => (values[flag] === undefined ? [] : [`--${flag}`, values[flag]]));
  return `To repeat it alone: ${['orrery', 'chaos', 'sweep', service, '--faults', fault, ...flags].map(quoted).join(' ')}`;
}
