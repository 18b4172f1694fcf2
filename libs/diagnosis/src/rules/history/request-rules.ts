import { Pod, ServiceAccount } from '@orrery/api/objects';
import { parseTime } from '@orrery/runtime';
import { rejectedCreationText, rejectionEvidence } from '../../engine/rejected-requests.ts';
import { type DescribedRule, note, problem, ruleFor } from '../../engine/rule.ts';
import { statementText } from '../../text/sentence.ts';
import { denialStatement, denialsByAccount } from './denials.ts';

/** A program may probe for an optional permission; one that needs it tries again. */
const repeatsMin = 3;
/** Above the longest backoff of a container, and of a controller's work queue. */
const retryMaxMs = 20 * 60_000;
/** A container that fails this soon after a denial is taken to have failed of it. */
const fatalMs = 2_000;

const ofPods = {
  problems: ['a request that RBAC denies repeatedly, or just before a container fails'],
  notes: ['a request of its ServiceAccount that RBAC denied'],
};

/** Only requests with the pod's own token are its problem: other clients may use the ServiceAccount too. */
export const deniedPodRule = ruleFor(Pod, ofPods, (pod, view) => {
  const { metadata, spec, status } = pod;
  const denials = view.memo(denialsByAccount).get(`${metadata.namespace}/${spec?.serviceAccountName || 'default'}`);
  const newest = denials?.at(-1);
  if (!denials || !newest || status?.phase === 'Succeeded' || metadata.deletionTimestamp) return undefined;
  const own = denials.filter(({ podUid }) => podUid === metadata.uid);
  const evidence = own.map(rejectionEvidence).reverse();
  const failure = failureOf(pod);
  const fatal = own.findLast(({ last }) => failure && Math.abs(failure.timeMs - last.timeMs) <= fatalMs);
  const repeated = own.findLast(({ count, last }) => count >= repeatsMin && view.nowMs - last.timeMs <= retryMaxMs);
  const denial = fatal ?? repeated;
  if (denial && failure?.reason !== 'OOMKilled')
    return problem('Forbidden', 'gets 403 Forbidden from the API server', {
      cause: denialStatement(denial),
      evidence,
      logs: failure?.logs,
    });
  return note(
    'Forbidden',
    `may lack a permission: ${statementText(denialStatement(own.at(-1) ?? newest), metadata.namespace)}`,
  );
});

const ofAccounts = { notes: ['requests that RBAC denied'] };

export const deniedAccountRule = ruleFor(ServiceAccount, ofAccounts, ({ metadata }, view) =>
  view
    .memo(denialsByAccount)
    .get(`${metadata.namespace}/${metadata.name}`)
    ?.map((denial) => note('Forbidden', denialStatement(denial).text, { evidence: [rejectionEvidence(denial)] }))
    .reverse(),
);

export const rejectedCreationRule: DescribedRule = {
  finds: { notes: ['why its creation was rejected, if it does not exist'] },
  check: () => undefined,
  checkMissing(id, view) {
    const text = rejectedCreationText(view, id);
    return text === undefined ? undefined : problem('CreationRejected', text);
  },
};

/** The last exit of a container that has not recovered. */
function failureOf({ metadata: { namespace = '', name: pod }, status }: Pod) {
  for (const { name, ready, state, lastState } of [
    ...(status?.initContainerStatuses ?? []),
    ...(status?.containerStatuses ?? []),
  ]) {
    const exit = state?.terminated ?? lastState?.terminated;
    if (ready || !exit?.exitCode) continue;
    const logs = { namespace, pod, container: name, previous: state?.running !== undefined };
    return { reason: exit.reason, timeMs: parseTime(exit.finishedAt ?? '') ?? 0, logs };
  }
  return undefined;
}
