import {
  type ApiObject,
  CustomResourceDefinition,
  DaemonSet,
  Deployment,
  EndpointSlice,
  MutatingWebhookConfiguration,
  Pod,
  ReplicaSet,
  type ResourceType,
  Service,
  StatefulSet,
  ValidatingWebhookConfiguration,
} from '@orrery/api/objects';
import { type ApiClient, listAll } from '@orrery/client';
import type { RequestLog } from '@orrery/history';
import { diagnose } from '../diagnose.ts';
import { diagnoseCluster } from '../evidence/diagnose-cluster.ts';
import { idOf, kindKey, kindOf } from '../model/object-id.ts';
import type { ServiceProblem } from '../services/service-problem.ts';

interface WebhookSource {
  readonly api: Pick<ApiClient, 'list'>;
  readonly nowMs: number;
  /** Called only if there is a webhook. */
  requestLogs(): Promise<readonly RequestLog[]>;
}

/** What shows whether a Service leads anywhere. */
const backendTypes: readonly ResourceType<ApiObject>[] = [
  Service,
  EndpointSlice,
  Pod,
  ReplicaSet,
  Deployment,
  StatefulSet,
  DaemonSet,
];
/** These block writes from the first moment, also while `why` still waits for the Service to appear. */
const danglingReasons = new Set(['BackendNotFound', 'BackendPortNotFound']);
const blockingReasons = new Set(['WebhookFailing', 'BackendUnavailable', ...danglingReasons]);

/** The admission and conversion webhooks that make requests fail. It lists only what they refer to, and throws if it cannot. */
export async function webhookProblems({ api, nowMs, requestLogs }: WebhookSource): Promise<ServiceProblem[]> {
  const list = async <T extends ApiObject>(type: ResourceType<T>, namespace?: string) =>
    (await listAll(api, type, { namespace })).items.map((item) => ({ ...item, kind: kindOf(type).kind }));
  const [mutating, validating, crds] = await Promise.all([
    list(MutatingWebhookConfiguration),
    list(ValidatingWebhookConfiguration),
    list(CustomResourceDefinition),
  ]);
  const converted = crds.filter(({ spec }) => spec.conversion?.webhook);
  const owners = [...mutating, ...validating, ...converted];
  if (owners.length === 0) return [];
  const webhooks = [
    ...mutating.flatMap((one) => one.webhooks ?? []),
    ...validating.flatMap((one) => one.webhooks ?? []),
    ...converted.map(({ spec }) => spec.conversion?.webhook),
  ];
  const namespaces = new Set(webhooks.flatMap((webhook) => webhook?.clientConfig?.service?.namespace ?? []));
  const [logs, ...backends] = await Promise.all([
    requestLogs(),
    ...[...namespaces].flatMap((namespace) => backendTypes.map((type) => list(type, namespace))),
  ]);
  const listed = new Set(backendTypes.map(kindKey));
  const { view } = await diagnoseCluster({
    objects: [...owners, ...backends.flat()],
    isListed: (kind, namespace) => namespaces.has(namespace) && listed.has(kindKey(kind)),
    requestLogs: logs,
    nowMs,
  });
  return owners
    .map((owner) => diagnose(view, idOf(owner)))
    .filter(({ health, chain }) => {
      const reason = chain[0]?.reason ?? '';
      return health === 'problem'
        ? blockingReasons.has(reason)
        : health === 'progressing' && danglingReasons.has(reason);
    })
    .map(({ sentence }) => ({ reason: 'WebhookBlocksWrites', instances: [], isCause: true, ageMs: 0, sentence }));
}
