import { Event } from '@orrery/api/objects';
import { type Milliseconds, parseTime, sleepOrStop } from '@orrery/runtime';
import type { ChaosCluster, ServiceInstance } from '../cluster/chaos-cluster.ts';
import { problemOfInstance } from '../cluster/instance-orders.ts';
import type { Happening } from '../description/result.ts';
import { ClockReadings } from './clock-readings.ts';

/** Of each source: a result goes into an object's status. */
const happeningsMax = 150;
const textLengthMax = 200;

/** What happens in a cluster beside faults and answers, for the time line. */
export class Happenings {
  private readonly all: Happening[] = [];
  private readonly readings: ClockReadings;

  constructor(
    private readonly cluster: ChaosCluster,
    private readonly listener?: (happening: Happening) => void,
  ) {
    this.readings = new ClockReadings(cluster);
  }

  note(
    source: Happening['source'],
    text: string,
    { at = this.cluster.host.clock.now(), label }: Partial<Happening> = {},
  ): void {
    const count = this.all.filter((other) => other.source === source).length;
    if (count > happeningsMax) return;
    const happening = {
      at,
      source,
      text: count === happeningsMax ? 'further ones are left out' : text.slice(0, textLengthMax),
      ...(label && { label: label.slice(0, textLengthMax) }),
    };
    this.all.push(happening);
    if (source !== 'event') this.listener?.(happening);
  }

  sorted(): Happening[] {
    return this.all.toSorted((one, other) => one.at - other.at);
  }

  /** Notes each change in the health of an instance, until `signal` aborts. */
  async watchHealth(instance: ServiceInstance, interval: Milliseconds, signal: AbortSignal): Promise<void> {
    const { clock, timers } = this.cluster.host;
    let known: string | undefined;
    while (!signal.aborted) {
      if (instance === this.cluster.instances[0]) await this.readings.take();
      const askedAt = clock.now();
      const problem = await problemOfInstance(this.cluster, instance);
      if (signal.aborted) return;
      if (problem !== known)
        this.note('service', `${instance.unit}: ${problem ?? 'healthy'}`, {
          label: instance.unit,
          ...(problem && { at: askedAt }),
        });
      known = problem;
      await sleepOrStop(timers, interval, signal);
    }
  }

  /** Adds the Events of a namespace and those of nodes. */
  async addEvents(namespace: string, since: Milliseconds): Promise<void> {
    const { api } = this.cluster;
    const lists = await Promise.all([
      api.list(Event, { namespace }),
      api.list(Event, { namespace: 'default', fieldSelector: 'involvedObject.kind=Node' }),
    ]);
    await this.readings.take();
    const timed = lists
      .flatMap(({ items }) => items)
      .map((event) => ({ event, at: this.readings.runnerTimeOf(latestTimeOf(event)) }))
      .filter(({ at }) => at > since)
      .sort((one, other) => one.at - other.at);
    for (const { event, at } of timed) {
      const { involvedObject: about, reason, message } = event;
      this.note('event', `${about.kind} ${about.name}: ${reason}: ${message}`, { at, label: reason });
    }
  }
}

/** Most Events give their time in whole seconds. The end of that second never puts one before its cause. */
function latestTimeOf({ lastTimestamp, eventTime, series }: Event): Milliseconds {
  return lastTimestamp
    ? (parseTime(lastTimestamp) ?? 0) + 999
    : (parseTime(series?.lastObservedTime ?? eventTime ?? '') ?? 0);
}
