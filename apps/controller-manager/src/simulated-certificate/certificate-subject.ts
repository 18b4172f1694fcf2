import type { CertificateSpec, SubjectList } from './cert-manager-kinds.ts';

export const commonNameType = '2.5.4.3';
const serialNumberType = '2.5.4.5';

/** Object identifiers, in the order of Go's distinguished names. */
const subjectTypes: Record<SubjectList, string> = {
  countries: '2.5.4.6',
  provinces: '2.5.4.8',
  localities: '2.5.4.7',
  streetAddresses: '2.5.4.9',
  postalCodes: '2.5.4.17',
  organizations: '2.5.4.10',
  organizationalUnits: '2.5.4.11',
};

const literalTypes = new Map([
  ['C', subjectTypes.countries],
  ['ST', subjectTypes.provinces],
  ['L', subjectTypes.localities],
  ['STREET', subjectTypes.streetAddresses],
  ['O', subjectTypes.organizations],
  ['OU', subjectTypes.organizationalUnits],
  ['CN', commonNameType],
  ['SERIALNUMBER', serialNumberType],
  ['DC', '0.9.2342.19200300.100.1.25'],
  ['UID', '0.9.2342.19200300.100.1.1'],
]);

interface Attribute {
  readonly type: string;
  readonly value: string;
}

/** Undefined for a `literalSubject` that is no distinguished name. */
export function subjectOf(spec: CertificateSpec): Attribute[] | undefined {
  if (spec.literalSubject) return parseName(spec.literalSubject);
  const { subject = {} } = spec;
  const attributes = [
    ...Object.entries(subjectTypes).flatMap(([field, type]) =>
      (subject[field as SubjectList] ?? []).map((value) => ({ type, value })),
    ),
    { type: commonNameType, value: spec.commonName ?? '' },
    { type: serialNumberType, value: subject.serialNumber ?? '' },
  ];
  return attributes.filter(({ value }) => value !== '');
}

/** RFC 4514 lists the last attribute first. */
function parseName(text: string): Attribute[] | undefined {
  const attributes: Attribute[] = [];
  for (const part of text.match(/(?:\\.|[^,+])+/gs) ?? []) {
    const [name = '', value] = part.split(/=(.*)/s).map((side) => side.trim());
    const type = literalTypes.get(name) ?? /^[0-2](\.\d+)+$/.exec(name)?.[0];
    if (!type || !value) return undefined;
    attributes.unshift({ type, value: unescaped(value) });
  }
  return attributes;
}

function unescaped(value: string): string {
  return value.replace(
    /(?:\\[\da-f]{2})+|\\(.)/gis,
    (bytes, character?: string) => character ?? Buffer.from(bytes.replaceAll('\\', ''), 'hex').toString(),
  );
}
