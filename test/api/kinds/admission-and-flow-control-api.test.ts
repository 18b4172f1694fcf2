import { afterAll, beforeAll, describe, it } from '@jest/globals';
import { startCluster, type TestCluster } from '@orrery/testing';
import { expectOperations } from './operated-resource.ts';

const flowControl = { group: 'flowcontrol.apiserver.k8s.io', version: 'v1' };
const admission = { group: 'admissionregistration.k8s.io', version: 'v1' };
const condition = { status: 'False', reason: 'Overdue', message: 'waiting for the owner' };
const lastTransitionTime = '2024-01-01T00:00:00Z';
const matchConstraints = {
  resourceRules: [{ apiGroups: ['apps'], apiVersions: ['v1'], operations: ['CREATE'], resources: ['deployments'] }],
};

describe('between discovery, creation and deletion', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startCluster({ services: ['storage', 'apiserver'], https: true });
  });
  afterAll(() => cluster.close());

  it('a FlowSchema takes a new precedence and status conditions', () =>
    expectOperations(cluster, {
      ...flowControl,
      resource: 'flowschemas',
      kind: 'FlowSchema',
      spec: {
        matchingPrecedence: 7_300,
        priorityLevelConfiguration: { name: 'global-default' },
        distinguisherMethod: { type: 'ByUser' },
        rules: [
          {
            subjects: [{ kind: 'User', user: { name: 'crawler' } }],
            nonResourceRules: [{ verbs: ['*'], nonResourceURLs: ['*'] }],
          },
        ],
      },
      patch: { spec: { matchingPrecedence: 7_200 } },
      update: {
        change: ({ spec }) => {
          spec.matchingPrecedence = 7_400;
        },
        spec: { matchingPrecedence: 7_400 },
      },
      condition,
    }));

  it('a PriorityLevelConfiguration takes new shares and status conditions', () =>
    expectOperations(cluster, {
      ...flowControl,
      resource: 'prioritylevelconfigurations',
      kind: 'PriorityLevelConfiguration',
      spec: { type: 'Limited', limited: { nominalConcurrencyShares: 15, limitResponse: { type: 'Reject' } } },
      patch: { spec: { limited: { nominalConcurrencyShares: 25 } } },
      update: {
        change: ({ spec }) => {
          spec.limited.nominalConcurrencyShares = 5;
        },
        spec: { limited: { nominalConcurrencyShares: 5 } },
      },
      condition,
    }));

  it('a ValidatingAdmissionPolicy takes a new failurePolicy and status conditions', () =>
    expectOperations(cluster, {
      ...admission,
      resource: 'validatingadmissionpolicies',
      kind: 'ValidatingAdmissionPolicy',
      spec: { matchConstraints, validations: [{ expression: 'object.spec.revisionHistoryLimit < 8' }] },
      patch: { spec: { failurePolicy: 'Ignore' } },
      update: {
        change: ({ spec }) => {
          spec.failurePolicy = 'Fail';
        },
        spec: { failurePolicy: 'Fail' },
      },
      condition: { ...condition, lastTransitionTime },
    }));

  it('a ValidatingAdmissionPolicyBinding switches between Deny and Warn', () =>
    expectOperations(cluster, {
      ...admission,
      resource: 'validatingadmissionpolicybindings',
      kind: 'ValidatingAdmissionPolicyBinding',
      spec: { policyName: 'short-history', validationActions: ['Deny'] },
      patch: { spec: { validationActions: ['Warn'] } },
      update: {
        change: ({ spec }) => {
          spec.validationActions = ['Deny'];
        },
        spec: { validationActions: ['Deny'] },
      },
    }));

  it('a MutatingAdmissionPolicy takes a new reinvocationPolicy', () =>
    expectOperations(cluster, {
      ...admission,
      resource: 'mutatingadmissionpolicies',
      kind: 'MutatingAdmissionPolicy',
      spec: {
        reinvocationPolicy: 'Never',
        matchConstraints,
        mutations: [
          {
            patchType: 'ApplyConfiguration',
            applyConfiguration: { expression: 'Object{spec: Object.spec{revisionHistoryLimit: 3}}' },
          },
        ],
      },
      patch: { spec: { reinvocationPolicy: 'IfNeeded' } },
      update: {
        change: ({ spec }) => {
          spec.reinvocationPolicy = 'Never';
        },
        spec: { reinvocationPolicy: 'Never' },
      },
    }));

  it('a MutatingAdmissionPolicyBinding moves to another policy and back', () =>
    expectOperations(cluster, {
      ...admission,
      resource: 'mutatingadmissionpolicybindings',
      kind: 'MutatingAdmissionPolicyBinding',
      spec: { policyName: 'short-history' },
      patch: { spec: { policyName: 'long-history' } },
      update: {
        change: ({ spec }) => {
          spec.policyName = 'short-history';
        },
        spec: { policyName: 'short-history' },
      },
    }));
});
