import { valueAt } from '../../run/json-path.ts';
import type { Stage } from './stage.ts';
import { patchResponse, reply } from './webhook-stub.ts';

const reinvocationPolicies = ['IfNeeded', 'IfNeeded', 'Never'];
const patches = [
  [],
  [],
  [{ op: 'add', path: '/metadata/labels/tier', value: 'web' }],
  [{ op: 'add', path: '/metadata/labels/tier', value: 'db' }],
  [{ op: 'add', path: '/metadata/finalizers', value: [] }],
  [{ op: 'add', path: '/spec/unknown', value: 1 }],
  [{ op: 'add', path: '/spec/tolerations', value: [] }],
  [{ op: 'remove', path: '/spec/dnsPolicy' }],
  [{ op: 'add', path: '/spec/containers/0/args/-', value: 'webhook' }],
  'not a patch',
];
const mutations = [
  "[JSONPatch{op: 'add', path: '/spec/containers/0/args/-', value: 'policy'}]",
  "[JSONPatch{op: 'add', path: '/metadata/labels/seen', value: object.metadata.labels.?tier.orValue('none')}]",
  "[JSONPatch{op: 'test', path: '/spec/dnsPolicy', value: 'None'}]",
];

/** Chains of a policy and webhooks. Upstream's order among several policies is random. */
export async function reinvokeMutators(stage: Stage): Promise<void> {
  const { dice, subjects, session } = stage;
  const chains = ['a', 'b', 'c', 'd', 'e'];
  const hooks = chains.flatMap((chain) =>
    [2, 0, 1].map((place) => [
      `${chain}${place}`,
      {
        objectSelector: stage.selector(chain),
        failurePolicy: 'Ignore',
        reinvocationPolicy: dice.pick(reinvocationPolicies),
      },
    ]),
  );
  await stage.addWebhooks('mutating', Object.fromEntries(hooks));
  for (const [index, expression] of mutations.entries()) {
    await stage.addPolicy('mutating', String(chains[index]), {
      reinvocationPolicy: dice.pick(reinvocationPolicies),
      mutations: [{ patchType: 'JSONPatch', jsonPatch: { expression } }],
    });
  }
  await stage.awaitPolicies('mutating');
  for (let index = 0; index < 25; index += 1) {
    const chosen = dice.sample(patches, 3);
    const calls: unknown[] = [];
    stage.stub.respond = (review, hook) => {
      calls.push([hook, valueAt(review.request, 'object', 'metadata', 'labels')]);
      return reply(review, patchResponse(chosen[Number(hook[1])]));
    };
    await stage.check(JSON.stringify(chosen), subjects.dryRun('create', 'pod', dice.pick(chains)));
    session.observe(`${JSON.stringify(chosen)}: calls`, calls);
  }
}
