import { fileURLToPath } from 'node:url';
import {
  ApiError,
  type ApiObject,
  apiVersionOf,
  CustomResourceDefinition,
  isNotFound,
  keyOf,
  keyText,
  parseApiVersion,
  SimulatedPodRule,
} from '@orrery/api/objects';
import { simulatedPodRuleDefinition } from '@orrery/api/simulation';
import type { DynamicClient, ServedResource } from '@orrery/client';
import { checkOptionNames, conditionOf } from '@orrery/controller';
import { type ManifestDocument, ManifestError, manifestsIn, parseManifests, readManifestPath } from '@orrery/manifests';
import type { Milliseconds, Timers } from '@orrery/runtime';
import { isServed } from './tested-controllers.ts';

/** A path or `file:` URL of a file or directory; YAML or JSON text, as a string or bytes; an object; or an array of any of these. */
export type Manifests = string | URL | Uint8Array | object | readonly Manifests[];

/** Options of `cluster.apply`. */
export interface ApplyOptions {
  /** For namespaced objects that name none. Default `default`. */
  readonly namespace?: string;
}

interface ApplyContext {
  readonly api: DynamicClient;
  readonly timers: Timers;
}

/** Kinds that other objects cannot be created without, in the order in which they are applied. */
const firstKinds = ['Namespace', 'CustomResourceDefinition', 'ServiceAccount'];
/** What the server sets. `kubectl get -o yaml` prints them, and another cluster would refuse them. */
const serverMetadata = ['uid', 'resourceVersion', 'generation', 'creationTimestamp', 'managedFields', 'selfLink'];
const podRuleCrd = {
  apiVersion: apiVersionOf(CustomResourceDefinition),
  kind: 'CustomResourceDefinition',
  ...simulatedPodRuleDefinition,
};
const pollInterval: Milliseconds = 10;
const establishTimeout: Milliseconds = 10_000;

/** The work of `cluster.apply`. Nothing is applied unless everything could be read. */
export async function applyManifests(
  context: ApplyContext,
  manifests: Manifests,
  options: ApplyOptions,
): Promise<ApiObject[]> {
  if (typeof options !== 'object' || 'kind' in options)
    throw new TypeError('the second argument of cluster.apply is its options: pass several manifests as one array');
  checkOptionNames('cluster.apply', options, ['namespace']);
  const documents = documentsOf(manifests, '');
  if (documents.length === 0)
    throw new ManifestError(isPath(manifests) ? manifests : 'manifests', 'no objects to apply');
  const applier = new Applier(context, options.namespace ?? 'default');
  if (documents.some(({ object }) => object.apiVersion === apiVersionOf(SimulatedPodRule)))
    await applyManifests(context, podRuleCrd, {});
  const stored: ApiObject[] = [];
  for (const [index, document] of [...documents.entries()].sort(([, a], [, b]) => rankOf(a) - rankOf(b))) {
    stored[index] = await applier.apply(document);
  }
  return stored;
}

/** `position` is the place in nested arrays: `[2]`. */
function documentsOf(source: unknown, position: string): ManifestDocument[] {
  if (Array.isArray(source)) return source.flatMap((item, index) => documentsOf(item, `${position}[${index}]`));
  if (isPath(source)) return readManifestPath(source);
  if (typeof source === 'string' || ArrayBuffer.isView(source))
    return parseManifests(source as string | Uint8Array, `text${position}`);
  // Not `instanceof URL`: Jest gives each test file a class of its own.
  const { href } = Object(source) as Partial<URL>;
  if (typeof href === 'string') return readManifestPath(href.startsWith('file:') ? fileURLToPath(href) : href);
  return manifestsIn(source, `object${position}`);
}

/** A manifest has several lines, or is in braces. */
function isPath(source: unknown): source is string {
  return typeof source === 'string' && !/\n|^\s*(\{|$)/.test(source);
}

function rankOf({ object }: ManifestDocument): number {
  return firstKinds.includes(object.kind) ? firstKinds.indexOf(object.kind) : firstKinds.length;
}

class Applier {
  private served: readonly ServedResource[] = [];

  constructor(
    private readonly context: ApplyContext,
    private readonly namespace: string,
  ) {}

  async apply(document: ManifestDocument): Promise<ApiObject> {
    const type = await this.typeOf(document);
    const stored = await this.send(type, document).catch((cause: unknown) => {
      if (!(cause instanceof ApiError)) throw cause;
      const isUnknownVersion = isNotFound(cause) && cause.status.details?.name === undefined;
      throw isUnknownVersion ? this.noMatch(document) : failure(document, cause.message, { cause });
    });
    const isCrd = type.group === CustomResourceDefinition.group && type.resource === CustomResourceDefinition.resource;
    return isCrd ? this.established(stored as CustomResourceDefinition, document) : stored;
  }

  private send(type: ServedResource, { object }: ManifestDocument): Promise<ApiObject> {
    const { api } = this.context;
    const namespace = type.namespaced ? object.metadata.namespace || this.namespace : '';
    const given = Object.entries(object.metadata).filter(([field]) => !serverMetadata.includes(field));
    const body = { ...object, metadata: { ...Object.fromEntries(given), namespace: namespace || undefined } };
    const options = { fieldManager: 'cluster.apply', fieldValidation: 'Strict' } as const;
    const { name } = object.metadata;
    if (!name) return api.create(type, body, options);
    return api.patch(type, { namespace, name }, { type: 'apply', body, force: true }, options);
  }

  /** Discovery lists each resource in one version only; whether the document's version is served shows when it is sent. */
  private async typeOf(document: ManifestDocument): Promise<ServedResource> {
    const { apiVersion, kind } = document.object;
    const { group, version = '' } = parseApiVersion(apiVersion) ?? {};
    const find = () => this.served.find((resource) => resource.group === group && resource.kind === kind);
    if (find() === undefined) this.served = (await this.context.api.discover()).resources;
    const found = find();
    if (found === undefined || !/^[a-z0-9-]+$/.test(version)) throw this.noMatch(document);
    return { ...found, version };
  }

  private noMatch(document: ManifestDocument): ManifestError {
    const { apiVersion, kind } = document.object;
    const similar = this.served.find((resource) => resource.kind.toLowerCase() === kind.toLowerCase());
    const advice = similar ? `the cluster serves ${similar.kind} in ${apiVersionOf(similar)}` : 'apply its CRD first';
    return failure(document, `no matches for kind "${kind}" in version "${apiVersion}"; ${advice}`);
  }

  private async established(crd: CustomResourceDefinition, document: ManifestDocument): Promise<ApiObject> {
    const { api, timers } = this.context;
    for (let waited = 0; waited <= establishTimeout; waited += pollInterval) {
      const current = await api.get(CustomResourceDefinition, keyOf(crd));
      const names = conditionOf(current?.status?.conditions, 'NamesAccepted');
      if (names?.status === 'False') throw failure(document, `its names are not accepted: ${names.message}`);
      if (current !== undefined && isServed(current)) return current;
      await timers.sleep(pollInterval);
    }
    throw failure(document, `not established within ${establishTimeout} ms`);
  }
}

function failure({ origin, object }: ManifestDocument, problem: string, options?: ErrorOptions): ManifestError {
  const { namespace, name, generateName } = object.metadata;
  const key = keyText({ namespace: namespace ?? '', name: name || (generateName ?? '') });
  return new ManifestError(origin, `${object.kind} ${key}: ${problem}`, options);
}
