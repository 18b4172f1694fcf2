import type { Tone } from '../../src/objects/protocol.ts';
import { Badge } from '../design/index.ts';

export const toneTitles: Readonly<Record<Tone, string>> = {
  ok: 'Healthy',
  busy: 'In progress',
  bad: 'Failing',
  done: 'Inactive',
  none: 'No status',
};

const badgeTones = { ok: 'ok', busy: 'warn', bad: 'bad', done: 'neutral', none: 'neutral' } as const;

/** Each tone has its own shape too. */
export function Dot({ tone }: { readonly tone: Tone }) {
  return <span class={`objects-dot ${tone}`} aria-hidden="true" title={toneTitles[tone]} />;
}

export function StatusBadge({ tone, status }: { readonly tone: Tone; readonly status: string }) {
  return status === '' ? null : <Badge tone={badgeTones[tone]}>{status}</Badge>;
}
