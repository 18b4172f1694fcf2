import type { JsonRecord } from '../../run/json-path.ts';
import { anyRequest, registrationPath, type Stage } from './stage.ts';

const applyConfiguration = { expression: 'Object{}' };
const jsonPatch = { expression: "[JSONPatch{op: 'remove', path: '/data'}]" };
const rulesFor = (operation: string) => ({ resourceRules: [{ ...anyRequest, operations: ['CREATE', operation] }] });

const policyMistakes: JsonRecord[] = [
  { mutations: [] },
  { mutations: [{ jsonPatch }] },
  { mutations: [{ patchType: 'JsonPatch', jsonPatch }] },
  { mutations: [{ patchType: 'JSONPatch', applyConfiguration }] },
  { mutations: [{ patchType: 'JSONPatch', jsonPatch: {} }] },
  { mutations: [{ patchType: 'JSONPatch', jsonPatch: applyConfiguration }] },
  { mutations: [{ patchType: 'JSONPatch', jsonPatch: { expression: '[]' } }] },
  {
    mutations: [{ patchType: 'JSONPatch', jsonPatch: { expression: `request.dryRun ? [] : ${jsonPatch.expression}` } }],
  },
  { mutations: [{ patchType: 'ApplyConfiguration', applyConfiguration, jsonPatch }] },
  { variables: [{ name: 'patch', ...jsonPatch }] },
  { variables: [{ name: 'my-name', expression: '1' }] },
  { reinvocationPolicy: undefined },
  { reinvocationPolicy: 'Always' },
  { failurePolicy: '' },
  { matchConstraints: {} },
  { matchConstraints: rulesFor('DELETE') },
  { matchConstraints: rulesFor('PATCH') },
];
const bindingMistakes: JsonRecord[] = [
  { policyName: '' },
  { paramRef: { name: 'a' } },
  { matchResources: rulesFor('DELETE') },
  { matchResources: { matchPolicy: 'Any' } },
  { validationActions: ['Deny'] },
];

/** Mutating policies, which the `fields` suite does not enable, and webhooks that cannot be called. */
export async function misconfigure(stage: Stage): Promise<void> {
  const mutations = [{ patchType: 'JSONPatch', jsonPatch }];
  for (const mistake of policyMistakes)
    await stage.checkPolicy(JSON.stringify(mistake), 'mutating', { mutations, ...mistake });
  for (const mistake of bindingMistakes) {
    await stage.check(`binding ${JSON.stringify(mistake)}`, {
      method: 'POST',
      path: `${registrationPath('mutatingadmissionpolicybindings')}?dryRun=All`,
      body: { metadata: { name: 'tried' }, spec: { policyName: 'tried', ...mistake } },
    });
  }
  const { url, caBundle } = await stage.stub.clientConfig('validate');
  const hooks = {
    'no-bundle': { clientConfig: { url } },
    'bundle-encoded-twice': { clientConfig: { url, caBundle: Buffer.from(String(caBundle)).toString('base64') } },
    'no-service': { clientConfig: { service: { namespace: stage.session.namespace, name: 'absent' }, caBundle } },
    ignored: { clientConfig: { url }, failurePolicy: 'Ignore' },
  };
  await stage.addWebhooks('validating', hooks);
  for (const name of Object.keys(hooks)) await stage.check(name, stage.subjects.dryRun('create', 'configMap', name));
}
