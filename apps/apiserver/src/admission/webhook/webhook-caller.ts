import {
  codeOf,
  internal,
  type MutatingWebhook,
  MutatingWebhookConfiguration,
  type ValidatingWebhook,
  ValidatingWebhookConfiguration,
} from '@orrery/api';
import type { Host } from '@orrery/runtime';
import type { ObjectVersions } from '../../custom-resources/object-versions.ts';
import type { AdmissionMetrics, WebhookCall } from '../../metrics/admission-metrics.ts';
import type { WebhookCallLog } from '../../request-log/webhook-call-log.ts';
import {
  type WebhookCall as ClientCall,
  type ClientCredentials,
  SimulatedWebhookError,
  type WebhookClient,
} from '../../webhooks/webhook-client.ts';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import type { MatchCriteria, RequestMatcher } from '../matching/request-matcher.ts';
import { reviewedObjects } from '../reviewed-objects.ts';
import { admissionKind } from './admission-kind.ts';
import {
  type AdmissionAnswer,
  admissionReview,
  InvalidAnswerError,
  readAnswer,
  reviewVersionOf,
} from './admission-review.ts';
import { decodeReview } from './review-decoding.ts';
import type { AnyWebhook, Invocation } from './webhook.ts';
import type { WebhookConditions } from './webhook-conditions.ts';
import { credentialsFor } from './webhook-credentials.ts';
import { CallingWebhookError, denied, dryRunUnsupported } from './webhook-errors.ts';
import type { WebhookKubeconfig } from './webhook-kubeconfig.ts';

const timeoutSecondsDefault = 10;
const unreadableBundle =
  'could not get REST client: unable to load root certificates: unable to parse bytes as PEM block';
const harmless = new Set(['None', 'NoneOnDryRun']);

/** What both sorts of webhooks have in common: whether one is to be called, and the call. */
export class WebhookCaller {
  constructor(
    private readonly matcher: RequestMatcher,
    private readonly conditions: WebhookConditions,
    private readonly versions: Pick<ObjectVersions, 'convert'>,
    private readonly client: WebhookClient,
    private readonly metrics: AdmissionMetrics,
    private readonly calls: WebhookCallLog,
    private readonly host: Pick<Host, 'clock' | 'ids'>,
    private readonly kubeconfig: WebhookKubeconfig = { users: {} },
  ) {}

  /** The same for webhooks that want to know who asks. */
  withKubeconfig(kubeconfig: WebhookKubeconfig): WebhookCaller {
    const { matcher, conditions, versions, client, metrics, calls, host } = this;
    return new WebhookCaller(matcher, conditions, versions, client, metrics, calls, host, kubeconfig);
  }

  /** `undefined`: this webhook is not to be asked. Throws an `ApiError` where that cannot be told. */
  async invocation(attributes: AdmissionAttributes, hook: AnyWebhook): Promise<Invocation | undefined> {
    const { requested, subresource } = attributes;
    const row = await this.matcher.match(attributes, criteriaOf(hook.webhook));
    if (row === undefined) return undefined;
    const kind = admissionKind(row, subresource);
    const invocation = { attributes, row, kind, requestKind: admissionKind(requested, subresource) };
    return (await this.conditions.hold(invocation, hook)) ? invocation : undefined;
  }

  /** Asks. Leaves the answer's warnings and annotations with the request. Throws `CallingWebhookError`, or an `ApiError` that no policy ignores. */
  async call(invocation: Invocation, hook: AnyWebhook, mutating: boolean): Promise<AdmissionAnswer> {
    const { name } = hook.webhook;
    const { operation } = invocation.attributes;
    const startedAt = this.host.clock.now();
    const count = (outcome: WebhookCall['outcome'], code: number): void => {
      const seconds = (this.host.clock.now() - startedAt) / 1_000;
      invocation.attributes.waited?.(startedAt, this.host.clock.now());
      this.metrics.webhookCalled({ name, mutating, operation, seconds, outcome, code });
    };
    try {
      const answer = await this.answer(invocation, hook, mutating);
      if (answer.allowed) count('allowed', 200);
      else count('denied', codeOf(denied(name, answer.result)));
      return answer;
    } catch (error) {
      if (!(error instanceof CallingWebhookError)) count('failed', 0);
      else count(failsOpen(hook, error) ? 'ignored' : 'unreachable', 0);
      throw error;
    }
  }

  private async answer(invocation: Invocation, hook: AnyWebhook, mutating: boolean): Promise<AdmissionAnswer> {
    const { webhook } = hook;
    const { attributes } = invocation;
    if (attributes.dryRun && !harmless.has(webhook.sideEffects)) throw dryRunUnsupported(webhook.name);
    const version = reviewVersionOf(webhook.admissionReviewVersions);
    if (version === undefined) {
      const reason =
        'could not create admission objects: webhook does not accept known AdmissionReview versions (v1, v1beta1)';
      throw new CallingWebhookError(webhook.name, reason);
    }
    const uid = this.host.ids.uuid();
    const answer = await this.ask(invocation, hook, version, uid, mutating);
    for (const [key, value] of Object.entries(answer.auditAnnotations)) {
      attributes.annotate(`${webhook.name}/${key}`, value);
    }
    for (const warning of answer.warnings) attributes.warn(warning);
    return answer;
  }

  private async ask(
    invocation: Invocation,
    { configuration, webhook }: AnyWebhook,
    version: 'v1' | 'v1beta1',
    uid: string,
    mutating: boolean,
  ): Promise<AdmissionAnswer> {
    const { name, clientConfig, timeoutSeconds = timeoutSecondsDefault } = webhook;
    const objects = await reviewedObjects(invocation, this.versions);
    const owner = {
      type: mutating ? MutatingWebhookConfiguration : ValidatingWebhookConfiguration,
      name: configuration,
    };
    const { requested, signal } = invocation.attributes;
    let answered = false;
    let isExempt = false;
    try {
      const call: ClientCall & { readonly credentials?: ClientCredentials } = {
        owner,
        clientConfig,
        credentials: credentialsFor(clientConfig, this.kubeconfig),
        review: admissionReview(version, uid, invocation, objects),
        timeout: timeoutSeconds * 1_000,
        signal,
        onExempt: () => {
          isExempt = true;
        },
      };
      const review = decodeReview(await this.client.call(call), version);
      answered = true;
      const answer = readAnswer(review, version, uid, mutating);
      if (!isExempt) this.calls.responded(owner, name);
      return answer;
    } catch (error) {
      if (answered && !(error instanceof InvalidAnswerError)) throw error;
      // A client that has left says nothing about the webhook.
      if (!signal?.aborted)
        this.calls.failed(owner, name, [requested.resource, requested.group].filter(Boolean).join('.'), error);
      // Only after a failure: a simulated webhook needs no CA, and charts leave a placeholder there.
      const needsBundle = !answered && !(error instanceof SimulatedWebhookError);
      if (needsBundle && clientConfig.caBundle && !Buffer.from(clientConfig.caBundle, 'base64').includes('-----BEGIN '))
        throw new CallingWebhookError(name, unreadableBundle, { cause: error });
      const reason = answered ? 'received invalid webhook response' : 'failed to call webhook';
      throw new CallingWebhookError(name, `${reason}: ${(error as Error).message}`, { cause: error });
    }
  }
}

/**
 * What a webhook's failure comes to: the error to refuse the request with, or nothing where the webhook could not be asked and its policy
 * is to go on then.
 */
export function refusalOf(hook: AnyWebhook, error: unknown): unknown {
  if (!(error instanceof CallingWebhookError)) return error;
  return failsOpen(hook, error) ? undefined : internal(error);
}

/** `Ignore` is a policy for outages. A simulated webhook is ready, and on a real cluster would have checked the request. */
function failsOpen({ webhook }: AnyWebhook, { cause }: CallingWebhookError): boolean {
  return webhook.failurePolicy === 'Ignore' && !(cause instanceof SimulatedWebhookError);
}

function criteriaOf({
  rules = [],
  matchPolicy,
  namespaceSelector,
  objectSelector,
}: MutatingWebhook | ValidatingWebhook): MatchCriteria {
  return { rules, matchPolicy: matchPolicy === 'Exact' ? 'Exact' : 'Equivalent', namespaceSelector, objectSelector };
}
