import {
  type ApiObject,
  ClusterRole,
  ClusterRoleBinding,
  Pod,
  ResourceTable,
  Role,
  RoleBinding,
  ServiceAccount,
} from '@orrery/api/objects';
import { type DescribedRule, type Finding, note, ruleFor } from '../../engine/rule.ts';
import { idKey, idOf, idText, type ObjectId, objectId } from '../../model/object-id.ts';
import { statementText } from '../../text/sentence.ts';
import { counted } from '../../text/words.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import { denialStatement, denialsByAccount } from '../history/denials.ts';
import { missingInNamespace } from '../network/service-backend.ts';
import { podTemplateOf, workloadKinds } from '../relations/selected-pods.ts';

type Binding = RoleBinding | ClusterRoleBinding;

const ofBindings = { notes: ['a missing role or ServiceAccount', 'wildcard permissions'] };
const ofRoles = { notes: ['a built-in resource in the wrong API group'] };

/** Distributions ship bindings for optional components, so one that dangles is not listed as a problem. */
export const accessAdvice: readonly DescribedRule[] = [
  ruleFor<RoleBinding>(RoleBinding, ofBindings, bindingNotes),
  ruleFor<ClusterRoleBinding>(ClusterRoleBinding, ofBindings, bindingNotes),
  ruleFor<Role>(Role, ofRoles, roleNotes),
  ruleFor<ClusterRole>(ClusterRole, ofRoles, roleNotes),
  ruleFor(
    ServiceAccount,
    { notes: ['a binding without effect', 'pods that use the default ServiceAccount, or have no `securityContext`'] },
    accountNotes,
  ),
  ...workloadKinds.map((kind) =>
    ruleFor(kind, { objects: 'any workload', notes: ['a request of its ServiceAccount that RBAC denied'] }, denialNote),
  ),
];

function denialNote(workload: ApiObject, view: ClusterView): Finding | undefined {
  const { namespace } = workload.metadata;
  const account = podTemplateOf(workload).spec?.serviceAccountName || 'default';
  const denial = view.memo(denialsByAccount).get(`${namespace}/${account}`)?.at(-1);
  return denial && note('Forbidden', `may lack a permission: ${statementText(denialStatement(denial), namespace)}`);
}

function bindingNotes(binding: Binding, view: ClusterView): Finding[] {
  const id = roleOf(binding);
  const cause = missingInNamespace(view, id);
  if (cause) return [note('RoleNotFound', 'grants nothing', { cause })];
  const notes = accountsOf(binding)
    .flatMap((account) => missingInNamespace(view, account) ?? [])
    .map((missing) => note('SubjectNotFound', 'has a subject without effect', { cause: missing }));
  const { rules } = (view.find(id) as Role | undefined) ?? {};
  const hasWildcard = rules?.some(({ verbs, resources }) => verbs.includes('*') || resources?.includes('*'));
  return hasWildcard ? [...notes, note('Wildcard', `grants wildcard permissions through ${idText(id)}`)] : notes;
}

/** The API server accepts any group for any resource. */
function roleNotes({ rules }: Role | ClusterRole): Finding[] {
  const builtIn = ResourceTable.ofAnyVersion().all();
  const granted = (rules ?? []).flatMap(({ resources = [], apiGroups = [] }) =>
    resources.map((resource) => ({ resource, apiGroups })),
  );
  return granted.flatMap(({ resource, apiGroups }) => {
    const groups = builtIn.filter((row) => row.resource === resource).map(({ group }) => group);
    const mayMatch = (group: string) => group === '*' || group.includes('.') || groups.includes(group);
    if (groups.length === 0 || granted.some((one) => one.resource === resource && one.apiGroups.some(mayMatch)))
      return [];
    return note(
      'WrongApiGroup',
      `grants nothing on ${resource}: they are in the API group "${groups[0]}", not "${apiGroups.join('", "')}"`,
    );
  });
}

function accountNotes(account: ServiceAccount, view: ClusterView): Finding[] {
  const { namespace, name } = account.metadata;
  const key = idKey(idOf(account));
  const notes = [...view.list(RoleBinding), ...view.list(ClusterRoleBinding)].flatMap((binding) => {
    const namesakes = accountsOf(binding).filter((subject) => subject.name === name);
    const needed = namesakes.some((subject) => idKey(subject) === key) ? roleOf(binding) : namesakes[0];
    const cause = needed && missingInNamespace(view, needed);
    return cause
      ? note('IneffectiveBinding', `gets no permissions from ${idText(idOf(binding), namespace)}`, { cause })
      : [];
  });
  const pods = view.list(Pod, namespace).filter(({ spec }) => spec.serviceAccountName === name);
  if (name === 'default' && pods.length > 0)
    notes.push(note('DefaultAccount', `is used by ${counted(pods.length, 'pod')} without an account of their own`));
  const unconfined = pods.filter(({ spec }) =>
    [spec, ...spec.containers].every(({ securityContext = {} }) => Object.keys(securityContext).length === 0),
  );
  if (unconfined.length > 0)
    notes.push(note('NoSecurityContext', `runs ${counted(unconfined.length, 'pod')} without a securityContext`));
  return notes;
}

function roleOf({ metadata, roleRef: { kind, name } }: Binding): ObjectId {
  return kind === 'Role' ? objectId(Role, metadata.namespace, name) : objectId(ClusterRole, '', name);
}

function accountsOf({ metadata, subjects }: Binding): ObjectId[] {
  const accounts = (subjects ?? []).filter(({ kind }) => kind === 'ServiceAccount');
  return accounts.map(({ namespace, name }) => objectId(ServiceAccount, namespace || metadata.namespace, name));
}
