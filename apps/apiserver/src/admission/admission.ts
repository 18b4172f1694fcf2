import type { ApiObject, ResourceInfo, ResourceType } from '@orrery/api';
import { awaited, type Task, type Work } from '@orrery/runtime';
import type { ResourceContext } from '../registry/resource-context.ts';
import type { AdmissionAttributes } from './admission-attributes.ts';
import { isOf } from './admission-subject.ts';
import { Reinvocation } from './reinvocation.ts';
import { admissionView, mutatingView, takeBackView } from './scale-view.ts';

/** One rule of admission. Both steps refuse by throwing an `ApiError`; an update may be admitted more than once when it is retried. */
export interface AdmissionPlugin {
  readonly name: string;
  /** The only resources that it looks at, in any version; it is not asked about others. Default all. */
  readonly about?: readonly ResourceType<ApiObject>[];
  /** Changes the object, before validation; a second time where a later plugin has asked for it. */
  admit?(attributes: AdmissionAttributes, reinvocation: Reinvocation): Work<void>;
  /** Looks at the final object, after validation. */
  validate?(attributes: AdmissionAttributes): Work<void>;
}

/** All plugins in their order. Waits only for those that have something to wait for: most have nothing to do with most objects. */
export class AdmissionChain {
  /** By resource: most plugins look at one or two. */
  private readonly chosen = new WeakMap<ResourceInfo, ChosenPlugins>();

  constructor(private readonly plugins: readonly AdmissionPlugin[]) {}

  *admit(attributes: AdmissionAttributes): Task<void> {
    const reinvocation = new Reinvocation();
    const view = mutatingView(attributes);
    const { mutating } = this.pluginsFor(attributes.info);
    do {
      for (const plugin of mutating) {
        const done = plugin.admit(view, reinvocation);
        if (done !== undefined) yield* awaited(done);
      }
    } while (reinvocation.begin());
    takeBackView(attributes, view);
  }

  *validate(attributes: AdmissionAttributes): Task<void> {
    const view = admissionView(attributes);
    for (const plugin of this.pluginsFor(attributes.info).validating) {
      const done = plugin.validate(view);
      if (done !== undefined) yield* awaited(done);
    }
  }

  private pluginsFor(info: ResourceInfo): ChosenPlugins {
    const known = this.chosen.get(info);
    if (known !== undefined) return known;
    const asked = this.plugins.filter(({ about }) => about === undefined || about.some((type) => isOf(info, type)));
    const chosen: ChosenPlugins = {
      mutating: asked.filter((plugin): plugin is Mutating => plugin.admit !== undefined),
      validating: asked.filter((plugin): plugin is Validating => plugin.validate !== undefined),
    };
    this.chosen.set(info, chosen);
    return chosen;
  }
}

interface ChosenPlugins {
  readonly mutating: readonly Mutating[];
  readonly validating: readonly Validating[];
}

type Mutating = AdmissionPlugin & Required<Pick<AdmissionPlugin, 'admit'>>;
type Validating = AdmissionPlugin & Required<Pick<AdmissionPlugin, 'validate'>>;

/** What the request itself says about its admission; the operation says the rest. */
export function attributesOf(
  context: ResourceContext,
  dryRun: boolean,
): Omit<AdmissionAttributes, 'operation' | 'object' | 'old' | 'options'> {
  const { info, stored, target, user, notes, request } = context;
  return {
    requested: info,
    info: stored,
    subresource: target.subresource,
    namespace: target.namespace,
    name: target.name,
    user,
    sentScale: context.sentScale,
    verb: context.target.verb,
    dryRun,
    signal: request.signal,
    warn: (text) => notes.warn(text),
    waited: (from, until) => notes.waited(from, until),
    yieldIfBusy: notes.yieldIfBusy,
    annotate: (key, value) => notes.annotate(key, value),
  };
}
