import { type CustomResourceDefinition, isEnabled } from '@orrery/api';
import { nodesOf, type Schema } from '../schema/schema-node.ts';
import { formatCheck } from './formats.ts';

const numberFormats = new Map([
  ['integer', ['int32', 'int64']],
  ['number', ['float', 'double']],
]);

/** The schema that values are validated by: without the formats that the current release does not know. */
export function withKnownFormats(schema: Schema): Schema {
  if (nodesOfUnknownFormat(schema).length === 0) return schema;
  const copy = structuredClone(schema);
  for (const node of nodesOfUnknownFormat(copy)) delete node.format;
  return copy;
}

/** One for each unknown format that the old CRD does not have. */
export function formatWarnings(crd: CustomResourceDefinition, old: CustomResourceDefinition | undefined): string[] {
  if (!isEnabled('crdUnknownFormatsGetWarnings')) return [];
  const before = unknownFormats(old);
  return [...unknownFormats(crd)]
    .filter((format) => !before.has(format))
    .map((format) => `unrecognized format ${JSON.stringify(format)}`);
}

function unknownFormats(crd: CustomResourceDefinition | undefined): Set<string | undefined> {
  const nodes = (crd?.spec.versions ?? []).flatMap(({ schema }) => nodesOfUnknownFormat(schema?.openAPIV3Schema));
  return new Set(
    nodes.filter(({ type }) => type === 'string' || isEnabled('crdNumberFormats')).map(({ format }) => format),
  );
}

function nodesOfUnknownFormat(schema: Schema | undefined): Schema[] {
  return nodesOf(schema).filter(({ type, format }) => format && !isKnown(String(format), type || 'string'));
}

function isKnown(format: string, type: string): boolean {
  if (type !== 'string' && isEnabled('crdNumberFormats')) return numberFormats.get(type)?.includes(format) ?? false;
  return formatCheck(format) !== undefined && (!format.startsWith('k8s') || isEnabled('crdNameFormats'));
}
