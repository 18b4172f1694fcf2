import type { JsonRecord } from '../../run/json-path.ts';
import { anyRequest, registrationPath, type Stage } from './stage.ts';

const rbac = 'rbac.authorization.k8s.io';
const actions = {
  validating: { validations: [{ expression: 'true' }] },
  mutating: {
    reinvocationPolicy: 'Never',
    mutations: [{ patchType: 'ApplyConfiguration', applyConfiguration: { expression: 'Object{}' } }],
  },
};

/** An author of policies who may get ConfigMaps, but not list them, and may not read Secrets. */
export async function referToParams(stage: Stage): Promise<void> {
  const { session } = stage;
  const { namespace: name } = session;
  const grant = (resource: string, fields: JsonRecord) =>
    session.prepare({ method: 'POST', path: `/apis/${rbac}/v1/${resource}`, body: { metadata: { name }, ...fields } });
  await grant('clusterroles', {
    rules: [
      { apiGroups: ['admissionregistration.k8s.io'], resources: ['*'], verbs: ['create'] },
      { apiGroups: [''], resources: ['configmaps'], verbs: ['get'] },
    ],
  });
  await grant('clusterrolebindings', {
    roleRef: { apiGroup: rbac, kind: 'ClusterRole', name },
    subjects: [{ kind: 'User', name }],
  });
  const headers = { 'impersonate-user': name };
  await session.until({ path: stage.subjects.path('configMap', 'absent'), headers }, ({ code }) => code === 404);
  const create = (label: string, resource: string, spec: JsonRecord) =>
    session.check(`${resource} ${label}`, {
      method: 'POST',
      path: `${registrationPath(resource)}?dryRun=All`,
      headers,
      body: { metadata: { name }, spec },
    });
  for (const phase of ['validating', 'mutating'] as const) {
    for (const kind of ['ConfigMap', 'Secret', 'Unknown']) {
      const spec = { ...actions[phase], paramKind: { apiVersion: 'v1', kind } };
      await create(kind, `${phase}admissionpolicies`, { ...spec, matchConstraints: { resourceRules: [anyRequest] } });
      await stage.addPolicy(phase, kind.toLowerCase(), spec);
    }
    for (const policy of ['configmap', 'secret', 'unknown', 'absent']) {
      for (const ref of [{ name: 'limits' }, { selector: {} }]) {
        await create(`${policy} ${Object.keys(ref)}`, `${phase}admissionpolicybindings`, {
          policyName: `${name}-${policy}`,
          paramRef: { ...ref, parameterNotFoundAction: 'Deny' },
          ...(phase === 'validating' && { validationActions: ['Deny'] }),
        });
      }
    }
  }
}
