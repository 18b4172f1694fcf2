import type { Case } from '../run/session.ts';
import type { Verdict } from '../run/verdict.ts';

/** From the gravest difference to the slightest. */
export const aspects = [
  'code',
  'reason',
  'fields',
  'object',
  'managedFields',
  'warnings',
  'details',
  'message',
] as const satisfies (keyof Verdict)[];

export type Aspect = (typeof aspects)[number];

/** One case on both servers. A verdict is absent where the script did not get that far. */
export interface Comparison {
  /** `suite/script: label` */
  readonly name: string;
  /** Empty for an observation. */
  readonly request: string;
  readonly upstream?: Verdict;
  readonly ours?: Verdict;
  readonly differences: readonly Aspect[];
}

export function compareCases(script: string, upstreamCases: readonly Case[], ourCases: readonly Case[]): Comparison[] {
  const byLabel = (cases: readonly Case[]) => new Map(cases.map((one) => [one.label, one]));
  const [upstreams, ourOwn] = [byLabel(upstreamCases), byLabel(ourCases)];
  return [...new Map([...ourOwn, ...upstreams]).values()].map(({ label, request }) => {
    const [upstream, ours] = [upstreams.get(label)?.verdict, ourOwn.get(label)?.verdict];
    return { name: `${script}: ${label}`, request, upstream, ours, differences: differingAspects(upstream, ours) };
  });
}

export function differingAspects(
  upstream: Partial<Record<Aspect, unknown>> | undefined,
  ours: typeof upstream,
): Aspect[] {
  return aspects.filter(
    (aspect) => !upstream || !ours || JSON.stringify(upstream[aspect]) !== JSON.stringify(ours[aspect]),
  );
}

/** A 500 or a broken response that upstream does not have. */
export function failsOnlyHere({ upstream, ours }: Comparison): boolean {
  return (ours?.code === 500 || ours?.code === 0) && upstream?.code !== ours.code;
}
