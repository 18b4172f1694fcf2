/** @needs kubectl */

import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { type ApiObject, type ResourceInfo, ResourceTable } from '@orrery/api/objects';
import { allApis } from '../../support/all-apis.ts';
import { HttpsCluster } from '../../support/https-cluster.ts';
import { triedKubectls } from '../../support/kubectl-versions.ts';
import { RawFace } from './faces/raw-face.ts';
import { KubectlCalls, type Member } from './kubectl-calls.ts';
import { annotationOf, patchOf, untilGone, untilPatched, untilWritten, withLabel } from './life.ts';
import { sampleOf } from './samples.ts';

const resources = ResourceTable.builtIn().all();
const stored = resources.filter(({ verbs }) => verbs.includes('get') && verbs.includes('create'));
const askedOnly = resources.filter(({ verbs, resource }) => verbs.length === 1 && resource !== 'bindings');
/** So many that starting kubectl costs little, and so few that the watches, a process each, fit into memory. */
const membersMax = 20;
const groups = Array.from({ length: Math.ceil(stored.length / membersMax) }, (_, index) =>
  stored.slice(index * membersMax, (index + 1) * membersMax),
);

const kubectls = triedKubectls();

let cluster: HttpsCluster;
let raw: RawFace;

beforeAll(async () => {
  cluster = await HttpsCluster.start(allApis);
  raw = new RawFace(cluster);
});
afterAll(() => cluster.stop());

describe.each(kubectls.map((kubectl, index) => ({ ...kubectl, kubectl, namespace: `kubectl-${index}` })))(
  'through $label',
  ({ kubectl, namespace }) => {
    let calls: KubectlCalls;
    beforeAll(async () => {
      calls = new KubectlCalls(cluster, kubectl, namespace);
      await raw.ok('POST', '/api/v1/namespaces', { metadata: { name: namespace } });
      await raw.ok('POST', `/api/v1/namespaces/${namespace}/serviceaccounts`, { metadata: { name: 'default' } });
    });

    const samplesOf = (infos: readonly ResourceInfo[]): ApiObject[] =>
      infos.map((info) => {
        const number = 1 + resources.indexOf(info);
        const sample = sampleOf(info, { name: `${namespace}-${number}`, namespace, number });
        if (sample === undefined) throw new Error(`test/api/contract/samples has no ${info.kind} of ${info.group}`);
        return sample;
      });

    it.each(groups.map((infos) => [infos.map(({ resource }) => resource).join(', '), infos] as const))(
      '%s live their lives',
      async (_, infos) => {
        const samples = samplesOf(infos);
        const members = infos.map((info, index) => ({ info, name: samples[index]?.metadata.name ?? '' }));
        await liveLives(calls, namespace, members, samples);
      },
    );

    it('what can only be asked for is answered', async () => {
      const samples = samplesOf(askedOnly);
      const answers = await cluster.kubectl(
        ['create', '-f', '-', '-o', 'json'],
        JSON.stringify({ apiVersion: 'v1', kind: 'List', items: samples }),
        kubectl.path,
      );
      expect(answers).toMatchObject({ exitCode: 0, stderr: '' });
      for (const { kind } of askedOnly) expect(answers.stdout).toContain(`"kind": "${kind}"`);
    });
  },
);

/** From creation to deletion, with everything in between that kubectl can do. */
async function liveLives(
  calls: KubectlCalls,
  namespace: string,
  members: readonly Member[],
  samples: readonly ApiObject[],
): Promise<void> {
  const uids = (await calls.create(members, samples)).map(({ metadata }) => metadata.uid);
  const watched = members.map((member) => {
    const watch = calls.watch(member);
    return { ...member, watch, next: () => watch.next(member.name) };
  });
  try {
    for (const { info, next } of watched) {
      expect(await next()).toMatchObject({ type: 'ADDED', object: { kind: info.kind } });
    }
    expect((await calls.get(members)).map(({ metadata }) => metadata.uid)).toEqual(uids);
    expect((await calls.list(members)).map(({ metadata }) => metadata.uid)).toEqual(uids);

    for (const type of ['merge', 'strategic', 'json', 'apply'] as const) {
      const patches = samples.map((sample) => patchOf(type, sample));
      const patched = await (type === 'apply' ? calls.apply(members, patches) : calls.patch(members, type, patches[0]));
      for (const { metadata } of patched) expect(metadata.annotations).toMatchObject(annotationOf(type));
      for (const { next } of watched) await untilPatched(next, type);
    }

    const replaced = await untilWritten(async () => calls.replace(members, (await calls.get(members)).map(withLabel)));
    for (const { metadata } of replaced) expect(metadata.labels).toMatchObject({ updated: 'yes' });

    const tables = await calls.tables(members);
    for (const [header] of tables) expect(header).toMatch(/^(NAME|LAST SEEN)/);
    const rows = tables.flatMap(([, ...inTable]) => inTable);
    for (const { info, name } of members) {
      expect(rows).toContainEqual(expect.stringContaining(info.kind === 'Event' ? 'Tested' : name));
    }

    await calls.delete(members);
    for (const { info, name, next } of watched) {
      await untilGone(raw, next, info, { namespace: info.namespaced ? namespace : '', name });
    }
  } finally {
    await Promise.all(watched.map(({ watch }) => watch.close()));
  }
}
