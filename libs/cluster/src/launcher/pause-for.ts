import type { Life, Milliseconds, Timers } from '@orrery/runtime';

/** `ProcessControl.pause` for a service that has no process of its own. `timers` are not those of `life`, which wait while it is paused. */
export function pauseFor(life: Life, duration: Milliseconds, timers: Timers): () => void {
  const resume = (): void => {
    timer.cancel();
    life.death.removeEventListener('abort', resume);
    life.resume();
  };
  const timer = timers.after(duration, resume);
  life.death.addEventListener('abort', resume);
  life.pause();
  return resume;
}
