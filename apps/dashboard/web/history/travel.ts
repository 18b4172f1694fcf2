import { computed, effect, signal } from '@preact/signals';
import { call, isRecording, lastRevision, problemOf, status } from '../connection/index.ts';
import { toast } from '../design/index.ts';
import { moment, setMoment } from '../navigation/index.ts';

/** The revision under the slider's thumb. */
export const position = computed(() => (moment.value === 'live' ? (lastRevision.value ?? 0) : moment.value));

export const isPlaying = signal(false);
/** Changes per step while playing. */
export const speed = signal(1);
const playIntervalMs = 300;

/** Goes to the nearest recorded revision; the end of a running cluster is live. */
export function seek(revision: number): void {
  const span = status.peek()?.span;
  if (!span) return;
  const gap = span.gaps.find(({ after, before }) => revision > after.revision && revision < before.revision);
  const recorded = gap ? (revision > position.peek() ? gap.before : gap.after).revision : revision;
  setMoment(recorded >= span.last.revision ? 'live' : Math.max(recorded, span.first.revision));
}

/** To the next or previous change that is not of a Lease or an Event. Resolves to whether there was one. */
export async function step(isBack: boolean, steps = 1): Promise<boolean> {
  const start = moment.peek();
  try {
    const to = await call('history.step', { from: position.peek(), steps, isBack });
    if (moment.peek() !== start) return true;
    const first = status.peek()?.span?.first.revision ?? 0;
    setMoment(to === undefined && !isBack ? 'live' : Math.max(to ?? first, first));
    return to !== undefined;
  } catch (error) {
    toast(problemOf(error).message, 'bad');
    return false;
  }
}

/** `when` is a revision, a duration ago or a time. */
export async function jump(when: string): Promise<void> {
  try {
    isPlaying.value = false;
    setMoment(await call('history.resolve', { when }));
  } catch (error) {
    toast(problemOf(error).message, 'bad');
  }
}

export function togglePlay(): void {
  const isAtEnd = moment.peek() === 'live' || (isRecording.peek() && position.peek() === lastRevision.peek());
  if (!isPlaying.peek() && isAtEnd) seek(0);
  isPlaying.value = !isPlaying.peek();
}

effect(() => {
  if (!isPlaying.value) return undefined;
  let timer: ReturnType<typeof setTimeout> | undefined;
  const advance = async (): Promise<void> => {
    const goesOn = moment.peek() !== 'live' && (await step(false, speed.peek()));
    if (timer === undefined) return;
    if (goesOn) timer = setTimeout(advance, playIntervalMs);
    else isPlaying.value = false;
  };
  timer = setTimeout(advance, playIntervalMs);
  return () => {
    clearTimeout(timer);
    timer = undefined;
  };
});
