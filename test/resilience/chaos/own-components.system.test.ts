import { describe, expect, it } from '@jest/globals';
import { ConfigMap, Namespace } from '@orrery/api';
import { type ExperimentSpec, matrixLines, type Probe } from '@orrery/chaos';
import type { SyncingReconciler } from '@orrery/controller';
import { startCluster } from '@orrery/testing';
import type { Note } from '../../sdk/known-bugs.ts';
import { closingAfterEach } from '../../support/closing-after-each.ts';
import { copyingSync, listenerService, notesService } from './notes-services.ts';

const closing = closingAfterEach();
const metadata = { name: 'a' };
const note = (text: string) => ({ apiVersion: 'example.org/v1', kind: 'Note', metadata, spec: { text } });
const ready: Probe = { kind: 'object', resource: 'Note', name: 'a', condition: 'ready' };
const copied: Probe = {
  kind: 'object',
  resource: 'cm',
  name: 'a',
  expression: "object.data.text == 'two'",
  within: '20s',
};
const editing = { question: 'Is it copied?', setup: [note('one')], changes: [{ after: '1s', patch: note('two') }] };

async function start(methods?: Partial<SyncingReconciler<Note>>, hear?: (word: string) => unknown) {
  const moreServices = [notesService(methods), listenerService(hear)];
  const cluster = await closing(startCluster({ nodes: 0, skipIdle: true, moreServices }));
  const run = async (probes: Probe[], more: Partial<ExperimentSpec> = {}) => {
    const faults = [{ kind: 'partition', service: 'notes', duration: '4s' } as const];
    const spec = { ...editing, faults, probes, recovery: '30s', ...more };
    const { verdict, reason } = await cluster.chaos.run({ metadata, spec });
    return `${verdict}: ${reason}`;
  };
  return { cluster, run };
}

describe('a probe of objects', () => {
  it('passes a change that takes effect in time, and leaves nothing behind', async () => {
    const { cluster, run } = await start();
    const all: Probe = { kind: 'object', resource: 'notes.example.org', expression: 'objects.size() == 1' };
    expect(await run([ready, copied, all])).toMatch(/^Passed/);
    const { items } = await cluster.settle(cluster.api.list(Namespace));
    expect(items.filter((one) => one.metadata.name.startsWith('chaos-'))).toEqual([]);
    expect(await run([{ ...copied, within: '1s' }])).toBe(
      `Failed: "cm/a: object.data.text == 'two'" did not come true within 1s after the last change: the expression is false`,
    );
    const gone: Probe = { ...copied, expression: 'object == null' };
    expect(await run([gone], { changes: [{ delete: note('') }] })).toMatch(/^Passed/);
    expect(await run([{ ...ready, resource: 'nots' }])).toBe(
      'Inconclusive: "nots/a: ready": the API has no resource "nots"',
    );
    await expect(run([{ ...all, expression: 'object.a' }])).rejects.toThrow("undeclared reference to 'object'");
  });

  it('fails an operator that throws on each update, which no other probe lets pass', async () => {
    const { run } = await start({
      sync: (one, context) => (one.spec.text === 'one' ? copyingSync(one, context) : Promise.reject(new Error('bug'))),
    });
    expect(await run([ready])).toMatch(/^Failed: .* a has generation 2, and its condition is of 1$/);
    expect(await run([{ kind: 'writes' }])).toMatch(
      /^Inconclusive: nothing shows that the change of Note a took effect/,
    );
  });
});

it("fails a run whose finalizer stays, with the operator's last error", async () => {
  const { run } = await start({
    finalize: async ({ metadata: { namespace } }, { api }) =>
      void (await api.create(ConfigMap, { metadata: { namespace, name: 'gone' } })),
  });
  expect(await run([ready])).toMatch(
    /^Failed: the namespace chaos-\w+ is not gone .*finalizer example.org\/note, whose operator last failed with: .* it is being terminated/,
  );
});

it("sends requests and events to a user's service", async () => {
  const heard: string[] = [];
  const { run } = await start(undefined, (word) =>
    word === 'poison' ? Promise.reject(new Error('no')) : heard.push(word),
  );
  const faults = [{ kind: 'partition', service: 'listener', duration: '8s' } as const];
  const judged = (...probes: Probe[]) => run([ready, ...probes], { faults, recovery: '15s' });
  const said: Probe = { kind: 'event', message: 'words.said', data: { word: 'hi' } };
  const shout: Probe = {
    ...{ kind: 'request', message: 'words.shout', resource: 'notes', name: 'a' },
    ...{ dataExpression: "{'word': object.spec.text}", expression: 'response.word == object.spec.text.upperAscii()' },
  };
  expect(await judged(said, shout)).toMatch(/^Passed/);
  expect(new Set(heard)).toEqual(new Set(['hi']));
  expect(await judged({ ...said, tolerate: '3s' })).toMatch(/^Failed: "each consumer handles words.said" failed for/);
  expect(await judged({ ...shout, expression: "response.word == 'ONE'" })).toMatch(
    /^Failed: .*false for {"word":"TWO"}/,
  );
  expect(await judged({ ...said, data: { word: 'poison' } })).toContain('has become a dead letter');
  expect(await judged({ ...said, data: { wort: 'hi' } })).toContain('it has no field "wort"; there are word');
  expect(await judged({ ...said, message: 'words.sad' })).toContain(
    'no service consumes "words.sad"; there are words.said',
  );
});

it('a sweep names the cell and the probe of a bug, and leaves blank what cannot apply', async () => {
  const { cluster } = await start({
    sync: (one, context) => Promise.resolve(copyingSync(one, context)).catch(() => undefined),
  });
  const experiment = { metadata, spec: { ...editing, probes: [copied], recovery: '20s' } };
  const result = await cluster.chaos.sweep({ with: experiment, faults: ['none', 'kill', 'api-conflict', 'api-late'] });
  expect(matrixLines(result).slice(1, 3)).toEqual([
    expect.stringMatching(/^notes +\. +\. +F +\.$/),
    expect.stringMatching(/^listener +\.$/),
  ]);
  expect(result.verdict).toBe('Failed');
  expect(result.reason).toMatch(
    /api-conflict notes-1: Failed.*\n {2}"cm\/a: object.data.text == 'two'" did not come true/,
  );
  expect(await cluster.chaos.report(result)).toContain('href="#notes.api-conflict"');
});
