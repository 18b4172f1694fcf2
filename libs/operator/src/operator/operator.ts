import { ApiUnreachableError, createInformers, type Informers, RestApiClient, resourceName } from '@orrery/client';
import {
  type AnyReconciler,
  checkOptionNames,
  DeclarationError,
  declaredInformers,
  type ReconcilerSettings,
  settingsOf,
} from '@orrery/controller';
import { virtualHost } from '@orrery/runtime';
import { isDefinedKind, type Kind } from '../kind/define-kind.ts';
import { type AdmissionSettings, type ConversionSettings, webhookSettingsOf } from '../webhooks/webhook.ts';

/** A class with `@Reconciler`, whose constructor gets the informers (or, in Nest, what it injects); or a function that makes an instance. */
export type ReconcilerSource = (new (...args: never[]) => AnyReconciler) | ((informers: Informers) => AnyReconciler);

/** What `defineOperator` takes. */
export interface OperatorOptions {
  /** Names its Deployment, service account, roles and Lease: `website-operator`. */
  readonly name: string;
  /** An existing namespace for those. Default: one of its own, named as it is. */
  readonly namespace?: string;
  /** The only namespaces whose objects it caches, may use and admits; they must exist. Default: all. */
  readonly namespaces?: readonly string[];
  /** Classes with `@Reconciler`, or functions that make their instances. */
  readonly reconcilers?: readonly ReconcilerSource[];
  /** Classes with `@Webhook` or `@Conversion`, or instances of such. */
  readonly webhooks?: readonly object[];
  /** The kinds that its manifests define. Default: those from `defineKind` that its reconcilers and webhooks are for. */
  readonly kinds?: readonly Kind[];
}

export interface DeclaredReconciler {
  readonly source: ReconcilerSource;
  readonly settings: ReconcilerSettings;
  /** It has `sync`, so the runtime knows its requests. */
  readonly syncs: boolean;
  readonly finalizes: boolean;
  readonly make: (informers: Informers) => AnyReconciler;
}

/** An operator as data: manifests, test clusters and `runOperator` all read it. */
export interface Operator {
  /** As given to `defineOperator`. */
  readonly name: string;
  /** Where its ServiceAccount, Lease and Deployment are. */
  readonly namespace: string;
  /** Those that it works in, unless that is all. */
  readonly namespaces?: readonly string[];
  /** Its service account, as the API names it. */
  readonly user: string;
  /** The kinds whose CRDs it installs. */
  readonly kinds: readonly Kind[];
  /** With what each has declared. */
  readonly reconcilers: readonly DeclaredReconciler[];
  /** The instances of its webhook classes. */
  readonly webhooks: readonly object[];
  /** What `@Webhook` has declared. */
  readonly admissions: readonly AdmissionSettings[];
  /** What `@Conversion` has declared. */
  readonly conversions: readonly ConversionSettings[];
}

const namesOfKubernetes = /^(admin|edit|view|cluster-admin|default|kube-(system|public|node-lease))$/;

/** Puts reconcilers and webhooks together; starts nothing. A function among the reconcilers is called once here, to learn its class. */
export function defineOperator(options: OperatorOptions): Operator {
  checkOptionNames('defineOperator', options, ['name', 'namespace', 'namespaces', 'reconcilers', 'webhooks', 'kinds']);
  const { name, namespace = name, webhooks = [] } = options;
  for (const label of [name, namespace]) checkLabel(label);
  if (namesOfKubernetes.test(name)) {
    throw new DeclarationError(
      `every cluster has a role or a namespace "${name}": name the operator "${name}-operator"`,
    );
  }
  const reconcilers = (options.reconcilers ?? []).map(declared);
  const hooks = webhooks.map(webhookSettingsOf);
  const admissions = hooks.filter((hook) => hook.does === 'admission');
  const conversions = hooks.filter((hook) => hook.does === 'conversion');
  const settings = reconcilers.map((reconciler) => reconciler.settings);
  for (const named of [settings, admissions]) checkUnique(named.map((one) => one.name));
  checkFormerNames(settings);
  const served = options.kinds ?? [...settings, ...admissions].map((one) => one.for).filter(isDefinedKind);
  const all = [...served, ...conversions.map(({ stored }) => stored)];
  const kinds = [...new Map(all.map((kind) => [resourceName(kind), kind])).values()];
  const user = `system:serviceaccount:${namespace}:${name}`;
  const scope = options.namespaces === undefined ? {} : { namespaces: checkedNamespaces(options.namespaces) };
  return { name, namespace, ...scope, user, kinds, reconcilers, webhooks, admissions, conversions };
}

/** Is it a class rather than a function that makes an instance? */
export function isClass(source: unknown): source is new (...args: unknown[]) => never {
  if (typeof source !== 'function') return false;
  // Compiled for an old target, a class is a plain function with methods.
  return /^class\b/.test(String(source)) || Object.keys(source.prototype ?? {}).length > 0;
}

function declared(source: ReconcilerSource): DeclaredReconciler {
  if (typeof source !== 'function') {
    throw new DeclarationError(
      'a reconciler is given as its class, or as a function that makes one: () => new MyReconciler(…)',
    );
  }
  const make: DeclaredReconciler['make'] = isClass(source)
    ? (informers) => new source(informers)
    : (source as DeclaredReconciler['make']);
  const sample: AnyReconciler = isClass(source) ? source.prototype : make(unconnectedInformers());
  const settings = settingsOf(sample);
  const syncs = !('reconcile' in sample);
  if (syncs && !('sync' in sample)) {
    throw new DeclarationError(`${settings.name} needs a method sync(object, context) or reconcile(key, context)`);
  }
  return {
    source,
    settings,
    syncs,
    finalizes: 'finalize' in sample,
    make: (informers) => make(declaredInformers(informers, settings)),
  };
}

/** For an instance that is only looked at. */
function unconnectedInformers(): Informers {
  const host = virtualHost({ seed: 0 });
  const api = new RestApiClient(
    { send: ({ path }) => Promise.reject(new ApiUnreachableError(path, 'no')) },
    host.timers,
  );
  return createInformers({ api, host });
}

function checkLabel(label: unknown): void {
  if (typeof label === 'string' && /^[a-z]([a-z0-9-]{0,61}[a-z0-9])?$/.test(label)) return;
  throw new DeclarationError(
    `name and namespace of an operator have up to 63 small letters, digits and dashes, as "website-operator", not ${JSON.stringify(label)}`,
  );
}

function checkedNamespaces(namespaces: readonly string[]): string[] {
  const isName = (name: unknown) => typeof name === 'string' && /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/.test(name);
  if (Array.isArray(namespaces) && namespaces.length > 0 && namespaces.every(isName)) return [...new Set(namespaces)];
  throw new DeclarationError(
    `"namespaces" is a list of at least one namespace's name, or is left out for all, not ${JSON.stringify(namespaces)}`,
  );
}

/** Two reconcilers would take each other's finalizer and children for ever. */
function checkFormerNames(all: readonly ReconcilerSettings[]): void {
  for (const { name, formerNames = [] } of all) {
    const other = all.find(
      (one) => one.name !== name && formerNames.some((former) => former === one.name || former === one.finalizer),
    );
    if (other) throw new DeclarationError(`"formerNames" of ${name} names ${other.name}, which the operator still has`);
  }
}

function checkUnique(names: readonly string[]): void {
  const twice = names.find((name, index) => names.indexOf(name) !== index);
  if (twice !== undefined) throw new DeclarationError(`two classes of the operator are named "${twice}": rename one`);
}
