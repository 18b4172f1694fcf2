import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { type ApiObject, applyMergePatch, Event, isNotFound, keyOf, Namespace, resourceType } from '@orrery/api';
import { controllerReference, type Discovery, type DynamicClient } from '@orrery/client';
import { formatTime, parseDuration } from '@orrery/runtime';
import { parse } from 'yaml';
import { nodeRequest } from '../support/certificate-requests.fixture.ts';

/** The cluster that cases run in. */
export interface CaseWorld {
  readonly api: DynamicClient;
  now(): number;
  /** Lets so many milliseconds pass, and the controller come to rest. */
  pass(ms: number): Promise<unknown>;
}

// biome-ignore lint/suspicious/noExplicitAny: cases hold parts of objects of every kind
type Value = any;
export type Step = Readonly<Record<string, Value>>;

const objects = parse(readFileSync(new URL('case-objects.yaml', import.meta.url), 'utf8'));

/** Carries out the steps of one case; `cases/README.md` says what they mean. */
export class CaseRun {
  private readonly world: CaseWorld;
  private readonly namespace: string;
  private readonly made = new Map<string, ApiObject>();
  private resources: Discovery['resources'] = [];

  constructor(world: CaseWorld, namespace: string) {
    this.world = world;
    this.namespace = namespace;
  }

  async run(steps: readonly Step[]): Promise<void> {
    await this.world.api.create(Namespace, { metadata: { name: this.namespace }, spec: {} });
    for (const [index, [line, value]] of steps.flatMap(Object.entries).entries()) {
      if (!line.startsWith('create ')) await this.world.pass(0);
      await this.perform(line, value).catch((error) => {
        throw new Error(`step ${index + 1}, ${line}: ${error.message}`);
      });
    }
  }

  /** One step, without waiting for the controller. */
  perform(line: string, value: unknown): Promise<unknown> {
    const [verb = '', target = ''] = this.filled(line).split(' ');
    return this.step(verb, target, this.filled(value));
  }

  /** Removes the objects that the next case would see. */
  async cleanUp(): Promise<void> {
    for (const [target, { kind, metadata }] of this.made) {
      if (kind === 'Namespace' || (metadata.namespace === this.namespace && kind !== 'DaemonSet')) continue;
      const { type } = await this.place(target);
      const key = { namespace: metadata.namespace ?? '', name: metadata.name };
      await this.world.api.delete(type, key);
      await this.world.api
        .patch(type, key, { type: 'merge', body: { metadata: { finalizers: null } } })
        .catch((error) => {
          if (!isNotFound(error)) throw error;
        });
    }
  }

  private async step(verb: string, target: string, value: Value): Promise<unknown> {
    if (verb === 'wait') return this.world.pass(parseDuration(value) ?? Number.NaN);
    if (verb === 'create') return this.create(target, value ?? {});
    if (verb === 'events') return this.expectEvents(target, value);
    const found = await this.find(target);
    if (verb === 'expect') {
      const actual = typeof value === 'number' ? found.length : /^\w+[/#]/.test(target) ? found[0] : found;
      return assert.deepEqual(JSON.parse(JSON.stringify(seenAs(value, actual))), value);
    }
    assert.notEqual(found.length, 0, 'there is no such object');
    for (const object of found) {
      if (verb === 'delete') await this.world.api.delete((await this.place(target)).type, keyOf(object), value ?? {});
      else await this.patch(target, object, verb === 'patch' ? value : { status: this.podStatus(verb, value) });
    }
    return undefined;
  }

  private async create(target: string, { owner, ...given }: Value): Promise<void> {
    const { type, kind, name, namespace } = await this.place(target);
    const ownerReferences = owner && (await this.find(owner)).map(controllerReference);
    const base = applyMergePatch(
      { kind, metadata: { name, namespace, ownerReferences } },
      this.filled(objects[kind] ?? {}),
    );
    const { status, ...draft } = applyMergePatch<Value>(base, given);
    const made = await this.world.api.create(type, draft);
    this.made.set(target, made);
    await this.patch(target, made, { status });
  }

  private async patch(target: string, object: ApiObject, { status, ...body }: Value): Promise<void> {
    const { api } = this.world;
    const { type } = await this.place(target);
    if (Object.keys(body).length > 0) await api.patch(type, keyOf(object), { type: 'merge', body });
    if (status) await api.patch(type, keyOf(object), { type: 'merge', body: { status } }, { subresource: 'status' });
  }

  private podStatus(verb: string, exitCode: number): object {
    const now = formatTime(this.world.now());
    const ready = (status: string) => [{ type: 'Ready', status, lastTransitionTime: now }];
    if (verb === 'run') return { phase: 'Running', conditions: ready('True') };
    assert.equal(verb, 'exit', 'there is no such step');
    const containerStatuses = [{ name: 'main', state: { terminated: { exitCode, finishedAt: now } } }];
    return { phase: exitCode === 0 ? 'Succeeded' : 'Failed', conditions: ready('False'), containerStatuses };
  }

  private async expectEvents(target: string, patterns: string[]): Promise<void> {
    const { kind, name, namespace } = await this.place(target);
    const fieldSelector = `involvedObject.kind=${kind},involvedObject.name=${name}`;
    const { items } = await this.world.api.list(Event, { namespace, fieldSelector });
    const told = items.map(({ type, reason, message }) => `${type} ${reason} ${message}`).join('\n');
    for (const pattern of patterns) assert.match(told, new RegExp(`^${pattern}$`, 'm'));
  }

  private async find(target: string): Promise<ApiObject[]> {
    const { type, sign, name, namespace } = await this.place(target);
    const { items } = await this.world.api.list(type, { namespace, ...(sign === '?' && { labelSelector: name }) });
    items.sort((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1));
    if (sign === '#') return items.slice(Number(name), Number(name) + 1);
    return sign === '/' ? items.filter(({ metadata }) => metadata.name === name) : items;
  }

  private async place(target: string) {
    const [, kind = '', sign, name = ''] = /^(\w+)([/?#]?)(.*)$/.exec(target) ?? [];
    const isKind = (resource: { kind: string }) => resource.kind === kind;
    if (!this.resources.some(isKind)) this.resources = (await this.world.api.discover()).resources;
    const { group, version, resource, namespaced } =
      this.resources.find(isKind) ?? assert.fail(`${kind} is not served`);
    const namespace = namespaced ? (this.made.get(target)?.metadata.namespace ?? this.namespace) : undefined;
    return { type: resourceType(group, version, resource), kind, sign, name, namespace };
  }

  private filled(value: Value): Value {
    const text = JSON.stringify(value)
      .replaceAll('$ns', this.namespace)
      .replaceAll('$request', Buffer.from(nodeRequest).toString('base64'))
      .replace(/\$uid\((.*?)\)/g, (_, target) => this.made.get(target)?.metadata.uid ?? assert.fail(`no ${target}`))
      .replace(/\$time\((.*?)\)/g, (_, seconds) => formatTime(this.world.now() + seconds * 1000));
    return JSON.parse(text);
  }
}

/** The parts of `actual` that `expected` speaks of, so that a failure shows only those. */
function seenAs(expected: Value, actual: Value): Value {
  if (actual === undefined || actual === null) return null;
  if (typeof expected === 'string' && /^\/.*\/$/.test(expected))
    return new RegExp(expected.slice(1, -1)).test(actual) ? expected : actual;
  if (typeof expected !== 'object' || expected === null) return actual;
  if (Array.isArray(actual)) return actual.map((item, index) => seenAs(expected[index] ?? expected[0], item));
  return Object.fromEntries(Object.keys(expected).map((field) => [field, seenAs(expected[field], actual[field])]));
}
