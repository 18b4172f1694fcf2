import {
  type ApiObject,
  MutatingWebhookConfiguration,
  Service,
  ValidatingWebhookConfiguration,
} from '@orrery/api/objects';
import type { WebhookCalls } from '@orrery/history';
import { parseTime } from '@orrery/runtime';
import { type Finding, note, problem } from '../../engine/rule.ts';
import { conditionOf } from '../../engine/status.ts';
import { idOf, type ObjectId } from '../../model/object-id.ts';
import { ageText, listText } from '../../text/words.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import type { Backend } from '../network/service-backend.ts';
import { isServing, podsOfService } from '../network/service-endpoints.ts';

/** After so long without a call, the webhook may as well have recovered. */
const failureAgeMaxMs = 300_000;
/** A ready pod's endpoint takes a moment to reach the API server, and its timestamp is rounded down. */
const endpointDelayMs = 2_000;

/** The failure of a webhook's newest call, unless `owner` was written, or a pod of its Service became ready, since. */
export function failedCalls(
  view: ClusterView,
  owner: ApiObject,
  webhook: string,
  backend: Backend | undefined,
): WebhookCalls | undefined {
  const failure = view.memo(failuresByKey).get(`${owner.kind.toLowerCase()}s/${owner.metadata.name}/${webhook}`);
  if (!failure || Number(owner.metadata.resourceVersion) > failure.last.revision) return undefined;
  const service = backend && view.get(Service, backend.namespace, backend.name);
  const readyTimes = (service ? podsOfService(service, view) : [])
    .filter(isServing)
    .map((pod) => parseTime(conditionOf(pod, 'Ready')?.lastTransitionTime ?? '') ?? 0);
  return readyTimes.some((timeMs) => timeMs + endpointDelayMs > failure.last.timeMs) ? undefined : failure;
}

/** A failed call has rejected a request since `owner` was written. A simulated webhook does so under any `failurePolicy`. */
export function hasRejected(
  { observations: { rejections = [] } }: ClusterView,
  owner: ApiObject,
  webhook: string,
): boolean {
  const written = Number(owner.metadata.resourceVersion);
  return rejections.some(({ failedWebhook, last }) => failedWebhook === webhook && last.revision >= written);
}

/** One finding for the failures of one object's webhooks. `effect` precedes the resources: `blocks writes of`. */
export function blockingFinding(
  view: ClusterView,
  failures: readonly WebhookCalls[],
  { effect, cure, fields }: { readonly effect: string; readonly cure: string; readonly fields: readonly string[] },
): Finding | undefined {
  const ageOf = ({ last }: WebhookCalls) => Math.max(0, view.nowMs - last.timeMs);
  const [newest] = failures.toSorted((one, other) => ageOf(one) - ageOf(other));
  if (!newest) return undefined;
  const webhook = newest.webhook ? `webhook ${newest.webhook}` : 'conversion webhook';
  const call = `the last call of its ${webhook} failed ${ageText(ageOf(newest))} ago (${newest.error})`;
  if (ageOf(newest) > failureAgeMaxMs) return note('WebhookFailed', `may not work: ${call}`);
  const recent = failures.filter((failure) => ageOf(failure) <= failureAgeMaxMs);
  const resources = listText([...new Set(recent.flatMap(({ requested }) => requested))].sort());
  return problem('WebhookFailing', `${effect} ${resources}: ${call}; ${cure}`, { fields });
}

/** The webhook configurations whose failing calls have rejected a kubelet's write of its Lease or Node. */
export function heartbeatBlockers(view: ClusterView, node: string): ObjectId[] {
  const rejections = view.memo(rejectedHeartbeats).get(node) ?? [];
  if (rejections.length === 0) return [];
  const configurations = [...view.list(MutatingWebhookConfiguration), ...view.list(ValidatingWebhookConfiguration)];
  return configurations
    .filter((configuration) =>
      configuration.webhooks?.some(({ name, failurePolicy, clientConfig }) => {
        const failure = failurePolicy !== 'Ignore' && failedCalls(view, configuration, name, clientConfig.service);
        return failure && rejections.some(({ failedWebhook }) => failedWebhook === name);
      }),
    )
    .map(idOf);
}

function failuresByKey({ observations }: ClusterView): Map<string, WebhookCalls> {
  return new Map(observations.webhookFailures?.map((one) => [`${one.resource}/${one.name}/${one.webhook}`, one]));
}

function rejectedHeartbeats({ observations: { rejections = [] }, nowMs }: ClusterView) {
  const heartbeats = rejections.filter(
    ({ resource, namespace, last }) =>
      (resource === 'nodes' || (resource === 'leases' && namespace === 'kube-node-lease')) &&
      nowMs - last.timeMs <= failureAgeMaxMs,
  );
  return Map.groupBy(heartbeats, ({ name }) => name);
}
