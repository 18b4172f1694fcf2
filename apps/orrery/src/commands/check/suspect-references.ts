import type { ApiObject } from '@orrery/api/objects';
import { brokenReferences } from '@orrery/diagnosis';
import type { CheckedDocument, Finding } from './finding.ts';

/** Adds what the objects that are installed together say of each other. `namespace` is that of objects without one. */
export function withSuspectReferences(documents: readonly CheckedDocument[], namespace: string): CheckedDocument[] {
  return [...Map.groupBy(documents, ({ valuesFile }) => valuesFile).values()].flatMap((together) => {
    const messages = brokenReferences(together.map(({ object }) => asStored(object, namespace)));
    return together.map((document, index) => {
      if (document.findings.some(({ verdict }) => verdict === 'rejected')) return document;
      const suspects = (messages[index] ?? []).map((message): Finding => ({ verdict: 'suspect', message }));
      return { ...document, findings: [...document.findings, ...suspects] };
    });
  });
}

/** Templates often leave a field empty, and the API server drops such nulls. */
function asStored(manifest: CheckedDocument['object'], namespace: string): ApiObject {
  const object: ApiObject = JSON.parse(JSON.stringify(manifest, (_, value) => value ?? undefined));
  const { name, generateName = '' } = object.metadata;
  return {
    ...object,
    metadata: { ...object.metadata, name: name || generateName, namespace: object.metadata.namespace || namespace },
  };
}
