import type { KubernetesRelease } from '@orrery/api/objects';
import type { EventRecorder } from '@orrery/client';

/** Older versions write `create Pod web-0 …` for `Create Pod web-0 …`. */
export function statefulEvents(events: EventRecorder, release: KubernetesRelease): EventRecorder {
  if (release.has('statefulSetEventsAreCapitalized')) return events;
  const lowered = (message: string) => message.replace(/^(Create|Update|Delete) /, (verb) => verb.toLowerCase());
  return { event: (object, type, reason, message) => events.event(object, type, reason, lowered(message)) };
}
