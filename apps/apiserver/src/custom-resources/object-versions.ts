import {
  type ApiObject,
  apiVersionOf,
  type CustomKind,
  convertVersion,
  copyJson,
  deepEqual,
  encodeObject,
  type ResourceInfo,
  spliceResourceVersion,
  unknownFailure,
} from '@orrery/api';
import { mayHaveForeignFields, versionNamedBy } from '@orrery/custom-resource';
import { andThen, type Eventually } from '@orrery/runtime';
import { CachedObject } from '../cache/cached-object.ts';
import { checkSimulatedWrite, lossyReadWarning } from '../simulated-backends/lossy-conversion.ts';
import type { ConversionWebhook } from './conversion-webhook.ts';

/**
 * Stored objects as a version of their resource serves them, and back. Built-in objects are stored as they are served. Custom resources are
 * defaulted in the version that they are stored in, converted, and pruned; the results are kept as long as the stored object and the CRD stay the same.
 */
export class ObjectVersions {
  private readonly served = new WeakMap<ResourceInfo, WeakMap<object, unknown>>();

  /** For the served forms of what an earlier release left in a removed version, and for those that lack stored fields. */
  private readonly warnings = new WeakMap<CachedObject, string>();

  constructor(
    private readonly webhook: ConversionWebhook,
    private readonly isSimulated: (custom: CustomKind) => boolean = () => false,
  ) {}

  serveOne(info: ResourceInfo, object: CachedObject): Eventually<CachedObject> {
    if (info.custom === undefined) return object;
    return andThen(this.prepare(info, [object]), () => servedForm(this.keptFor(info), object));
  }

  /** Where upstream reads from etcd it calls the conversion webhook again, and so fails while that is down. */
  async checkWebhook(info: ResourceInfo, cached: CachedObject): Promise<void> {
    const { custom } = info;
    if (custom?.conversion.strategy === 'Webhook' && this.keptFor(info).has(versionOf(cached)))
      await this.convertCustom(custom, decodedInOwnVersion(custom, cached.object), apiVersionOf(info));
  }

  warningOf(served: CachedObject): string | undefined {
    return this.warnings.get(served);
  }

  /** In the order of `objects`; the same array where nothing changes. */
  serve(info: ResourceInfo, objects: readonly CachedObject[]): Eventually<readonly CachedObject[]> {
    if (info.custom === undefined || objects.length === 0) return objects;
    const known = this.keptFor(info).get(objects) as readonly CachedObject[] | undefined;
    if (known !== undefined) return known;
    const converted = this.prepare(info, objects);
    if (converted instanceof Promise) return converted.then(() => this.collect(info, objects));
    return this.collect(info, objects);
  }

  /** What a write of `object` stores in place of `current`. Throws where a simulated conversion webhook would lose fields. */
  toWritten(info: ResourceInfo, object: ApiObject, current?: CachedObject): Eventually<ApiObject> {
    const unconverted =
      info.custom && this.isSimulated(info.custom) && checkSimulatedWrite(info, object, current?.object);
    return unconverted || this.toStorage(info, object);
  }

  /** The object in the storage version, without the fields that this lacks. */
  toStorage(info: ResourceInfo, object: ApiObject): Eventually<ApiObject> {
    const { custom, storage } = info;
    if (custom === undefined) return object;
    const apiVersion = apiVersionOf(storage);
    if (object.apiVersion === apiVersion) return object;
    const pruned = (converted: ApiObject) => {
      const copy = copyJson(converted);
      custom.inVersion(storage.version)?.prune(copy);
      return copy;
    };
    const converted = this.convertCustom(custom, object, apiVersion);
    return converted instanceof Promise ? converted.then(pruned) : pruned(converted);
  }

  /** The object, which is in version `from`, in another version of its resource. Never changes its argument. */
  convert(object: ApiObject, from: ResourceInfo, to: ResourceInfo): Eventually<ApiObject> {
    if (to.custom === undefined) return convertVersion(object, from, to);
    return this.convertCustom(to.custom, object, apiVersionOf(to));
  }

  private convertCustom(custom: CustomKind, object: ApiObject, apiVersion: string): Eventually<ApiObject> {
    if (object.apiVersion === apiVersion) return object;
    if (custom.conversion.strategy === 'None') return { ...object, apiVersion };
    return this.webhook.convert(custom, [object], apiVersion).then(([converted = object]) => converted);
  }

  /** Makes the served form of every object that has none yet. */
  private prepare(info: ResourceInfo, objects: readonly CachedObject[]): Eventually<void> {
    const { custom } = info;
    if (custom === undefined) return;
    const kept = this.keptFor(info);
    const missing = objects.filter((object) => !kept.has(versionOf(object)));
    const apiVersion = apiVersionOf(info);
    const foreign: CachedObject[] = [];
    for (const cached of missing) {
      if (cached.object.apiVersion !== apiVersion) foreign.push(cached);
      else {
        const object = copyJson(cached.object);
        custom.coerce(object);
        this.keep(info, cached, object);
      }
    }
    if (foreign.length === 0) return;
    const sources = foreign.map(({ object }) => decodedInOwnVersion(custom, object));
    const isSimulated = this.isSimulated(custom);
    const keepAll = (converted: readonly ApiObject[]) => {
      for (const [i, cached] of foreign.entries()) {
        const object = converted[i] as ApiObject;
        custom.prune(object);
        this.keep(info, cached, object);
        const warning = versionNamedBy(custom, cached.object)
          ? isSimulated && lossyReadWarning(info, cached.object)
          : removedVersionWarning(cached.object);
        if (warning) this.warnings.set(servedForm(kept, cached), warning);
      }
    };
    if (custom.conversion.strategy === 'None') return keepAll(sources.map((object) => ({ ...object, apiVersion })));
    return this.webhook.convert(custom, sources, apiVersion).then(keepAll);
  }

  private keep(info: ResourceInfo, cached: CachedObject, object: ApiObject): void {
    const kept = this.keptFor(info);
    const served = deepEqual(object, cached.object) ? undefined : withObject(cached, object);
    kept.set(versionOf(cached), served);
    if (served) kept.set(served, undefined);
  }

  private collect(info: ResourceInfo, objects: readonly CachedObject[]): readonly CachedObject[] {
    const kept = this.keptFor(info);
    const served = objects.map((object) => servedForm(kept, object));
    const result = served.every((object, i) => object === objects[i]) ? objects : served;
    kept.set(objects, result);
    return result;
  }

  private keptFor(info: ResourceInfo): WeakMap<object, unknown> {
    return this.served.getOrInsertComputed(info, () => new WeakMap());
  }
}

/** The response to a write and the watch cache each have a `CachedObject` of the same shared version. */
function versionOf(cached: CachedObject): object {
  return cached.shared ?? cached;
}

/** `kept` has `undefined` for a version that is served as it is stored. */
function servedForm(kept: WeakMap<object, unknown>, cached: CachedObject): CachedObject {
  return (kept.get(versionOf(cached)) as CachedObject | undefined) ?? cached;
}

function removedVersionWarning({ kind, metadata, apiVersion }: ApiObject): string {
  return `${kind} ${metadata.name} is stored as ${apiVersion}, which its CRD no longer has; Kubernetes could not read it: update the object to migrate it`;
}

/** A copy with the fields and defaults of the version that the object is stored in. */
function decodedInOwnVersion(custom: CustomKind, object: ApiObject): ApiObject {
  const own = versionNamedBy(custom, object);
  if (!own && custom.decodesStrictly)
    throw unknownFailure(`request to convert CR from an invalid group/version: ${object.apiVersion}`);
  const copy = copyJson(object);
  if (!mayHaveForeignFields(custom, object)) own?.prune(copy);
  own?.defaultStored(copy);
  return copy;
}

function withObject({ key, revision }: CachedObject, object: ApiObject): CachedObject {
  const bytes = encodeObject(object);
  return new CachedObject(key, revision, revision === 0 ? bytes : spliceResourceVersion(bytes, revision));
}
