import { computed, effect, signal } from '@preact/signals';
import { call, hasHistory, isRecording, lastRevision, status } from '../connection/index.ts';
import { param, setParams } from './route.ts';

export type Moment = number | 'live';

/** What every view shows; `?at=412` in the address. Never `live` for a recording, which opens at its end. */
export const moment = computed<Moment>(() => {
  const at = param('at') ?? '';
  if (/^\d{1,15}$/.test(at)) return Number(at);
  return isRecording.value ? (lastRevision.value ?? 0) : 'live';
});

export function setMoment(to: Moment): void {
  setParams({ at: to === 'live' ? undefined : to });
}

const pastTimeMs = signal<number | undefined>(undefined);
effect(() => {
  const revision = moment.value;
  if (revision === 'live' || !hasHistory.value) return;
  const show = (timeMs?: number) => {
    if (moment.peek() === revision) pastTimeMs.value = timeMs;
  };
  call('history.time', { revision }).then(show, () => show());
});

/** The cluster's clock at the moment: count ages from it. */
export const nowMs = computed(
  () => (moment.value === 'live' ? undefined : pastTimeMs.value) ?? status.value?.nowMs ?? 0,
);
