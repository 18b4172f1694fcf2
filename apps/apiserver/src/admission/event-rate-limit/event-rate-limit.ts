import { Event, fieldErrorsText, tooManyRequests } from '@orrery/api';
import { BoundedMap, type Clock, TokenBucket } from '@orrery/runtime';
import type { AdmissionPlugin } from '../admission.ts';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import { isAbout } from '../admission-subject.ts';
import {
  type ConfigurablePlugin,
  PluginConfigurationError,
  type PluginConfigurations,
} from '../plugin-configurations.ts';
import { type EventLimit, type EventLimitType, eventLimitFindings } from './event-rate-limit-configuration.ts';

const cacheSizeDefault = 4_096;

/** Keeps clients that report events without end from filling the storage. Says nothing without a configuration. */
export class EventRateLimit implements ConfigurablePlugin {
  readonly name = 'EventRateLimit';
  private readonly limits: readonly LimitEnforcer[];

  constructor(
    private readonly clock: Clock,
    limits: readonly EventLimit[] = [],
  ) {
    this.limits = limits.map((limit) => new LimitEnforcer(limit, clock));
  }

  configured({ EventRateLimit: { limits } = { limits: [] } }: PluginConfigurations): AdmissionPlugin {
    const findings = eventLimitFindings(limits);
    if (findings.length > 0) throw new PluginConfigurationError(this.name, fieldErrorsText(findings));
    return new EventRateLimit(this.clock, limits);
  }

  validate(attributes: AdmissionAttributes): void {
    const { operation, dryRun, requested } = attributes;
    // Upstream limits the events of the core group only, though `events.k8s.io` stores the same objects.
    if (!isAbout(attributes, Event) || requested.group !== '') return;
    if (dryRun || (operation !== 'CREATE' && operation !== 'UPDATE')) return;
    // Each limit counts the event, also where another one has refused it.
    const refusals = this.limits.flatMap((limit) => limit.refusal(attributes) ?? []);
    if (refusals.length === 0) return;
    const text = refusals.length === 1 ? refusals[0] : `[${refusals.join(', ')}]`;
    throw tooManyRequests(`Too many requests: ${text}`, 0);
  }
}

/** One limit, with a bucket for each thing that has a limit of its own. */
class LimitEnforcer {
  private readonly buckets: BoundedMap<string, TokenBucket>;

  constructor(
    private readonly limit: EventLimit,
    private readonly clock: Clock,
  ) {
    this.buckets = new BoundedMap(limit.type === 'Server' ? 1 : limit.cacheSize || cacheSizeDefault);
  }

  refusal(attributes: AdmissionAttributes): string | undefined {
    const { type, qps, burst } = this.limit;
    const key = keyOf[type](attributes);
    const bucket = this.buckets.useOrCreate(key, () => new TokenBucket(qps, burst, this.clock.monotonic()));
    const isAccepted = bucket.tryTake(this.clock.monotonic());
    return isAccepted ? undefined : `limit reached on type ${type} for key ${key}`;
  }
}

const keyOf: Readonly<Record<EventLimitType, (attributes: AdmissionAttributes) => string>> = {
  Server: () => '',
  Namespace: ({ namespace }) => namespace,
  User: ({ user }) => user.name,
  SourceAndObject: ({ object }) => {
    const { source, involvedObject } = object as Event;
    const { kind, namespace, name, uid, apiVersion } = involvedObject;
    return [source?.component, source?.host, kind, namespace, name, uid, apiVersion].join('');
  },
};
