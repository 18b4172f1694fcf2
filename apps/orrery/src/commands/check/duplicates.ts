import { type ApiObject, parseApiVersion } from '@orrery/api/objects';
import type { ScannedDocument } from '@orrery/manifests';
import type { CheckedDocument } from './finding.ts';

/** Warns of each object that an earlier one of `documents` also defines. */
export function withDuplicates(documents: readonly ScannedDocument[]): CheckedDocument[] {
  const origins = new Map<string, string>();
  return documents.map((document) => {
    const { apiVersion, kind } = document.object;
    const { namespace, name, annotations } = (document.object as ApiObject).metadata;
    // Helm creates and deletes a hook apart from the release's other objects.
    const key = [parseApiVersion(apiVersion)?.group, kind, namespace, name, annotations?.['helm.sh/hook']]
      .map((part) => (typeof part === 'string' ? part : ''))
      .join('/');
    const earlier = name ? origins.get(key) : undefined;
    origins.set(key, earlier ?? document.origin);
    return { ...document, findings: earlier ? [{ verdict: 'warning', message: `also defined in ${earlier}` }] : [] };
  });
}
