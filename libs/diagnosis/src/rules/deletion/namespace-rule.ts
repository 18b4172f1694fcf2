import { APIService, type ApiObject, Namespace } from '@orrery/api/objects';
import { type DescribedRule, problem, progressing, ruleFor } from '../../engine/rule.ts';
import { conditionEvidence } from '../../engine/status.ts';
import { idOf, type ObjectId } from '../../model/object-id.ts';
import { listText } from '../../text/words.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import { absentService, graceMs, problemAfter } from '../relations/grace-period.ts';
import { reportedText } from '../relations/reported-text.ts';

const [reason, symptom] = ['Terminating', 'is still terminating'];

const finds = { problems: ['the object, APIService or finalizer that blocks its deletion'] };

export const namespaceRule: DescribedRule = ruleFor(Namespace, finds, (namespace, view) => {
  const { name, deletionTimestamp } = namespace.metadata;
  if (!deletionTimestamp) return undefined;
  const cause = absentService(view, 'controller-manager', deletionTimestamp);
  if (cause) return problem(reason, symptom, { cause });
  const finding = problemAfter(view, deletionTimestamp, graceMs.controller);
  // These conditions name failures, so those that are False are fine.
  const conditions = (namespace.status?.conditions ?? []).filter(({ status }) => status === 'True');
  const failures = conditions.filter(({ type }) => type.endsWith('Failure'));
  const evidence = conditions.flatMap((condition) => conditionEvidence(condition));
  const dependsOn = view.memo(terminatingByNamespace).get(name);
  const findings = dependsOn ? [progressing(reason, symptom, { dependsOn, evidence })] : [];
  for (const { type, message = '' } of failures) {
    // Upstream reports pods that outlast their grace period like this.
    if (dependsOn && message.includes('unexpected items still remain')) continue;
    const apis = view
      .list(APIService)
      .filter(({ spec }) => spec?.service && message.includes(` ${spec.group}/${spec.version}:`));
    findings.push(finding(type, `${symptom}: ${message}`, { symptom, dependsOn: apis.map(idOf), evidence }));
  }
  if (findings.length > 0) return findings;
  const finalizers = namespace.spec?.finalizers ?? [];
  if (finalizers.length === 0) return undefined;
  if (!finalizers.includes('kubernetes')) {
    return finding(
      'FinalizerPending',
      `${symptom}: no controller has removed ${listText(finalizers)} from its spec.finalizers`,
    );
  }
  const remaining = conditions.map(({ message }) => message).join('; ');
  return finding(reason, reportedText(symptom, { message: remaining }), { isSymptom: remaining === '' });
});

/** Those with finalizers come first. */
function terminatingByNamespace(view: ClusterView): Map<string, ObjectId[]> {
  const isHeld = ({ metadata }: ApiObject) => Number(Boolean(metadata.finalizers?.length));
  const terminating = [...view.all()].filter(({ metadata }) => metadata.deletionTimestamp);
  const index = new Map<string, ObjectId[]>();
  for (const id of terminating.sort((one, other) => isHeld(other) - isHeld(one)).map(idOf))
    index.getOrInsert(id.namespace, []).push(id);
  return index;
}
