import { NoResponderError, RemoteError, RequestTimeoutError } from '@orrery/bus';
import { AbortedError, BoundedMap, type Clock, eagerIterator, pull } from '@orrery/runtime';
import { exponentialBuckets } from './durations.ts';
import { type Histogram, type MetricsRegistry, onFirstUse, type Series, type Value } from './metrics-registry.ts';

/** Of the subjects whose series are cached; there is one for each user or instance that a service addresses. */
const subjectsMax = 256;
/** 0.25 ms to 8 s. */
const buckets = exponentialBuckets(0.00025, 2, 16);

interface Topic {
  readonly name: string;
  readonly published: () => Value;
  readonly succeeded: () => Value;
  readonly duration: () => Histogram;
}

/** What one instance sends on the bus, by topic: the token after the cluster's name. Further tokens name users and instances, and are no labels. */
export class BusMetrics {
  private readonly requests: Series<Value>;
  private readonly durations: Series<Histogram>;
  private readonly published: Series<Value>;
  private readonly topics = new BoundedMap<string, Topic>(subjectsMax);
  readonly reconnects: Value;

  constructor(
    registry: MetricsRegistry,
    private readonly clock: Clock,
  ) {
    this.requests = registry.counter({
      name: 'orrery_bus_requests_total',
      help: 'Requests sent on the bus, by result.',
      labels: ['topic', 'result'],
    });
    this.durations = registry.histogram({
      name: 'orrery_bus_request_duration_seconds',
      help: 'Time until the reply to a request, its first chunk, or its failure.',
      labels: ['topic'],
      buckets,
    });
    this.published = registry.counter({
      name: 'orrery_bus_published_messages_total',
      help: 'Messages published on the bus that expect no reply.',
      labels: ['topic'],
    });
    const reconnects = { name: 'orrery_bus_reconnects_total', help: 'Connections to NATS restored after a loss.' };
    this.reconnects = registry.counter(reconnects).of();
  }

  countPublished(subject: string): void {
    this.topicOf(subject).published().add();
  }

  /** Returns the promise of `send` itself. */
  request<T>(subject: string, send: () => Promise<T>): Promise<T> {
    const topic = this.topicOf(subject);
    const startedAt = this.clock.monotonic();
    const end = (result: Value): void => {
      result.add();
      topic.duration().observe((this.clock.monotonic() - startedAt) / 1_000);
    };
    const reply = send();
    reply.then(
      () => end(topic.succeeded()),
      (error: unknown) => end(this.requests.of(topic.name, resultOf(error))),
    );
    return reply;
  }

  /** A streamed reply counts with its first chunk: a watch may last for hours. */
  stream(subject: string, chunks: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
    return {
      [Symbol.asyncIterator]: () => {
        const source = chunks[Symbol.asyncIterator]();
        let hasBegun = false;
        const next = () => {
          if (hasBegun) return pull(source);
          hasBegun = true;
          return this.request(subject, () => source.next());
        };
        return eagerIterator(next, () => source.return?.());
      },
    };
  }

  private topicOf(subject: string): Topic {
    const known = this.topics.get(subject);
    if (known) return known;
    const [, name = ''] = subject.split('.');
    const topic = {
      name,
      published: onFirstUse(() => this.published.of(name)),
      succeeded: onFirstUse(() => this.requests.of(name, 'ok')),
      duration: onFirstUse(() => this.durations.of(name)),
    };
    this.topics.set(subject, topic);
    return topic;
  }
}

function resultOf(error: unknown): string {
  if (error instanceof RequestTimeoutError) return 'timeout';
  if (error instanceof NoResponderError) return 'no_responder';
  if (error instanceof RemoteError) return 'remote_error';
  return error instanceof AbortedError ? 'canceled' : 'error';
}
