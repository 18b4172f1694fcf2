import type { CustomResourceDefinition, Secret } from '@orrery/api/objects';
import { EnvMask } from '@orrery/history';
import { type ImportedObjects, type Notes, objectsOf } from './imported-object.ts';

/** Validation wants JSON under these keys. */
const jsonKeys = ['.dockerconfigjson', '.dockercfg'];
const emptyJson = Buffer.from('{}').toString('base64');
const callers = /^\/registry\/(admissionregistration\.k8s\.io\/\w+webhookconfigurations|apiregistration\.k8s\.io)\//;

/** Not empty, because start scripts and probes check for that. */
export const placeholderValue = 'placeholder';
export const webhookKinds = ['MutatingWebhookConfiguration', 'ValidatingWebhookConfiguration', 'APIService'];

/** Keeps the keys, with placeholders as values. Annotations go if they repeat a value, as those of `kubectl apply` and similar tools do. */
export function blankSecrets(objects: ImportedObjects, notes: Notes): void {
  for (const secret of objectsOf<Secret>(objects, 'core/secrets')) {
    const { data = {}, metadata } = secret;
    const values = Object.values(data).flatMap((value) => [value, Buffer.from(value ?? '', 'base64').toString()]);
    const isHarmless = ([name, text]: [string, string]): boolean =>
      name.startsWith('kubernetes.io/service-account.') ||
      !(/"(data|stringData)":/.test(text) || values.some((value) => value && text.includes(value)));
    metadata.annotations &&= Object.fromEntries(Object.entries(metadata.annotations).filter(isHarmless));
    // The token controller fills in empty values.
    const filler = secret.type === 'kubernetes.io/service-account-token' ? '' : btoa(placeholderValue);
    secret.data &&= Object.fromEntries(
      Object.keys(data).map((key) => [key, jsonKeys.includes(key) ? emptyJson : data[key] ? filler : '']),
    );
    delete secret.stringData;
    notes.add('Secrets with placeholder values');
  }
}

/** In pods and in all templates alike, so that no workload rolls out. */
export function blankEnv(objects: ImportedObjects, notes: Notes): void {
  const mask = new EnvMask();
  for (const object of objects.values()) if (mask.apply(object)) notes.add('objects with masked environment variables');
}

/** Removes whatever would make the API server call another server. */
export function disableWebhooks(objects: ImportedObjects, notes: Notes): void {
  for (const [key, { kind }] of objects) {
    if (callers.test(key) && objects.delete(key)) notes.add(`${kind}s disabled (left out)`);
  }
  for (const { spec } of objectsOf<CustomResourceDefinition>(
    objects,
    'apiextensions.k8s.io/customresourcedefinitions',
  )) {
    if (spec.conversion?.strategy !== 'Webhook') continue;
    spec.conversion = { strategy: 'None' };
    notes.add('conversion webhooks disabled');
  }
}
