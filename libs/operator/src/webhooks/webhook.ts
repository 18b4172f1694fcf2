import type { ApiObject, LabelSelector, ResourceType } from '@orrery/api/objects';
import { type ApiClient, resourceName, selectionOf } from '@orrery/client';
import { checkOptionNames, checkResourceType, DeclarationError, kebabCase, type Right } from '@orrery/controller';
import type { Kind } from '../kind/define-kind.ts';

export type Operation = 'CREATE' | 'UPDATE' | 'DELETE';

/** What `mutate` and `validate` get beside the object. */
export interface AdmissionRequest<T extends ApiObject = ApiObject> {
  /** What the request does to the object. */
  readonly operation: Operation;
  /** The stored object, in an update or a deletion. */
  readonly old: T | undefined;
  /** Who sent the request. */
  readonly user: { readonly username: string; readonly groups?: readonly string[] };
  /** For reading: a webhook has no side effects. */
  readonly api: Pick<ApiClient, 'get' | 'list'>;
  /** Shows the client a warning, whether the request passes or not. */
  warn(message: string): void;
}

/** Either method refuses the request by throwing; the client reads the error's message. */
export interface AdmissionHooks<T extends ApiObject = ApiObject> {
  /** Changes `object` in place. It has its defaults, but has not been checked against the schema yet. */
  mutate?(object: T, request: AdmissionRequest<T>): void | Promise<void>;
  validate?(object: T, request: AdmissionRequest<T>): void | Promise<void>;
}

/** What `@Webhook` takes. */
export interface WebhookOptions<T extends ApiObject> {
  /** The resource whose requests it sees. */
  readonly for: ResourceType<T>;
  /** Default: `CREATE` and `UPDATE`. */
  readonly operations?: readonly Operation[];
  /** What becomes of requests while the operator does not answer. Default `Fail`. */
  readonly failurePolicy?: 'Fail' | 'Ignore';
  /** Only objects with these labels. */
  readonly objectSelector?: LabelSelector;
  /** Default: all for a kind from `defineKind`; for others all but `kube-system` and the operator's, so that it can always start. An operator's `namespaces` narrow it further. */
  readonly namespaceSelector?: LabelSelector;
  /** What it reads through `api`. */
  readonly rights?: readonly Right[];
}

/** The parts that a conversion gives anew; the others stay. Of `metadata`, labels and annotations can change. */
type Converted<T extends ApiObject> = Omit<T, keyof ApiObject> & {
  metadata?: Pick<T['metadata'], 'labels' | 'annotations'>;
};

export interface ConversionHooks<Other extends ApiObject = ApiObject, Stored extends ApiObject = ApiObject> {
  toStored(object: Other): Converted<Stored>;
  fromStored(object: Stored): Converted<Other>;
}

export type AdmissionSettings = WebhookOptions<ApiObject> & {
  readonly does: 'admission';
  readonly name: string;
  readonly methods: readonly (keyof AdmissionHooks)[];
};
export type ConversionSettings = { readonly does: 'conversion'; readonly other: Kind; readonly stored: Kind };
export type WebhookSettings = AdmissionSettings | ConversionSettings;

type Class<Instance> = new (...args: never[]) => Instance;

const settingsByClass = new WeakMap<object, WebhookSettings>();

/** Makes a class with `mutate`, `validate` or both an admission webhook of an operator. */
export function Webhook<T extends ApiObject>(options: WebhookOptions<T>): (target: Class<AdmissionHooks<T>>) => void {
  return (target) => {
    const subject = `@Webhook of ${target.name}`;
    checkOptionNames(subject, options, [
      'for',
      'operations',
      'failurePolicy',
      'objectSelector',
      'namespaceSelector',
      'rights',
    ]);
    checkResourceType(subject, options.for);
    if (selectionOf(options.for))
      throw new DeclarationError(`${subject} takes a plain kind, with "objectSelector" in place of select()`);
    const methods = (['mutate', 'validate'] as const).filter((method) => method in target.prototype);
    if (methods.length === 0) throw new DeclarationError(`${target.name} needs a method "mutate" or "validate"`);
    const name = kebabCase(target.name).replace(/[^a-z0-9-]/g, '');
    settingsByClass.set(target, { ...options, does: 'admission', name, methods });
  };
}

/** Makes a class the conversion between one of a kind's `versions` and the stored one: `@Conversion(Website.versions.v1alpha1, Website)`. */
export function Conversion<Other extends ApiObject, Stored extends ApiObject>(
  other: Kind<Other>,
  stored: Kind<Stored>,
): (target: Class<ConversionHooks<Other, Stored>>) => void {
  return (target) => {
    if (other?.converted !== true || stored?.converted !== false || resourceName(other) !== resourceName(stored)) {
      throw new DeclarationError(
        `@Conversion of ${target.name} takes one of a kind's "versions", and then the kind itself`,
      );
    }
    if (!('toStored' in target.prototype && 'fromStored' in target.prototype)) {
      throw new DeclarationError(`${target.name} needs the methods "toStored" and "fromStored"`);
    }
    settingsByClass.set(target, { does: 'conversion', other, stored });
  };
}

/** What the decorator of a class, or of an instance's class, says. */
export function webhookSettingsOf(webhook: object): WebhookSettings {
  const target = typeof webhook === 'function' ? webhook : webhook.constructor;
  const settings = settingsByClass.get(target);
  if (settings === undefined) throw new DeclarationError(`${target.name} has no @Webhook() or @Conversion() decorator`);
  return settings;
}

export const conversionPath = '/convert';

export function admissionPath(method: keyof AdmissionHooks, { name }: AdmissionSettings): string {
  return `/${method}/${name}`;
}
