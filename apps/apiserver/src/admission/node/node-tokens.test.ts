import { expect, it } from '@jest/globals';
import type { ApiObject } from '@orrery/api';
import { runTask } from '@orrery/runtime';
import { Authorizer } from '../../authorization/authorizer.ts';
import { ComponentAuthorization } from '../../authorization/component-authorization.ts';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import { NodeTokens } from './node-tokens.ts';

const audienceRule = { verbs: ['request-serviceaccounts-token-audience'], apiGroups: [''], resources: ['allowed'] };
const authorizer = new Authorizer([new ComponentAuthorization({ 'system:node:one': [audienceRule] })]);
const serviceAccountToken = { path: 't', audience: 'vault' };
const pod = {
  metadata: { name: 'p', namespace: 'n', uid: 'u' },
  spec: { nodeName: 'one', volumes: [{ name: 'v', projected: { sources: [{ serviceAccountToken }] } }] },
};
const reader = { find: async <T extends ApiObject>() => pod as unknown as T };

it.each<[string[], string | undefined]>([
  [['vault'], undefined],
  [['allowed'], undefined],
  [
    ['other'],
    'audience "other" not found in pod spec volume, system:node:one is not authorized to request tokens for this audience',
  ],
  [
    [],
    'audience "" not found in pod spec volume, system:node:one is not authorized to request tokens for this audience',
  ],
])('a kubelet that asks for a token for %j hears %s', async (audiences, problem) => {
  const boundObjectRef = { apiVersion: 'v1', kind: 'Pod', name: 'p', uid: 'u' };
  const attributes = {
    operation: 'CREATE',
    subresource: 'token',
    namespace: 'n',
    name: 'default',
    user: { name: 'system:node:one', groups: ['system:nodes'] },
    object: { spec: { audiences, boundObjectRef } },
  } as unknown as AdmissionAttributes;
  expect(await runTask(new NodeTokens(reader, authorizer).problem(attributes, 'one'))).toBe(problem);
});
