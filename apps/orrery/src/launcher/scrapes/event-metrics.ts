import type { ConsumerReport, EventSurvey } from '@orrery/bus';
import type { MetricsRegistry } from '@orrery/service';

/** What is unknown has no sample. */
export function registerEventMetrics(registry: MetricsRegistry, { consumers }: EventSurvey): void {
  const gauge = (name: string, help: string, read: (consumer: ConsumerReport) => number, known = consumers) =>
    registry.computed('gauge', { name, help, labels: ['consumer', 'stream'] }, () =>
      known.map((one) => [[one.service, one.stream], read(one)]),
    );
  gauge('orrery_events_backlog', 'Events that the consumer has not acknowledged.', ({ backlog }) => backlog);
  gauge('orrery_events_dead_letters', 'Events that the consumer has given up.', ({ deadLetters }) => deadLetters);
  gauge(
    'orrery_events_handler_running_seconds',
    "The age of the consumer's oldest running handler, or 0.",
    ({ oldest }) => (oldest?.runningMs ?? 0) / 1_000,
    consumers.filter(({ isSaturated }) => isSaturated !== undefined),
  );
}
