import { notAcceptable, protobufMediaType } from '@orrery/api';
import { BoundedMap } from '@orrery/runtime';

/** What a client wants to read. */
export interface OutputForm {
  readonly encoding: 'json' | 'yaml' | 'protobuf';
  /** Another shape than the object's own. */
  readonly as: 'Object' | 'Table' | 'PartialObjectMetadata' | 'PartialObjectMetadataList';
  /** Version of `meta.k8s.io` for the shapes of that group. */
  readonly metaVersion: 'v1' | 'v1beta1';
}

export const plainJson: OutputForm = { encoding: 'json', as: 'Object', metaVersion: 'v1' };

const supported = ['application/json', 'application/yaml', protobufMediaType];
const encodings: Readonly<Record<string, OutputForm['encoding']>> = {
  'application/json': 'json',
  'application/*': 'json',
  '*/*': 'json',
  'application/yaml': 'yaml',
  [protobufMediaType]: 'protobuf',
};

/** Each client sends the same few headers. */
const knownMax = 64;
const knownLengthMax = 1_024;
const knownForms = {
  shapes: new BoundedMap<string, readonly OutputForm[]>(knownMax),
  plain: new BoundedMap<string, readonly OutputForm[]>(knownMax),
};

interface Clause {
  readonly mediaType: string;
  readonly parameters: Readonly<Record<string, string>>;
  readonly quality: number;
}

/**
 * The first form in an `Accept` header that this server can write, by quality and then by order. Throws `NotAcceptable` where there is none.
 * With `plain`, clauses that ask for another shape are passed over.
 */
export function negotiate(accept: string | undefined, shapes: 'shapes' | 'plain' = 'shapes'): OutputForm {
  const [form] = acceptedForms(accept, shapes);
  if (form === undefined) throw notAcceptable(supported);
  return form;
}

/** As `negotiate`, for a custom resource: only its metadata has a protobuf form. */
export function negotiateCustom(accept: string | undefined): OutputForm {
  const forms = acceptedForms(accept, 'shapes');
  const form = forms.find(({ encoding, as }) => encoding !== 'protobuf' || as !== 'Object');
  if (form !== undefined) return form;
  throw notAcceptable(supported);
}

/** The forms in an `Accept` header that this server can write, best first. */
export function acceptedForms(accept: string | undefined, shapes: 'shapes' | 'plain'): readonly OutputForm[] {
  if (accept === undefined || accept.trim() === '') return [plainJson];
  const read = () => parseAccept(accept).flatMap((clause) => formOf(clause, shapes) ?? []);
  return accept.length > knownLengthMax ? read() : knownForms[shapes].useOrCreate(accept, read);
}

/** The clauses of an `Accept` header, best first. */
export function parseAccept(accept: string): Clause[] {
  return accept
    .split(',')
    .map(parseClause)
    .filter((clause) => clause.mediaType !== '' && clause.quality > 0)
    .sort((a, b) => b.quality - a.quality || wildcardsOf(a) - wildcardsOf(b));
}

function wildcardsOf({ mediaType }: Clause): number {
  return mediaType.split('*').length - 1;
}

function parseClause(text: string): Clause {
  const [mediaType = '', ...rest] = text.split(';').map((part) => part.trim());
  const parameters: Record<string, string> = {};
  for (const part of rest) {
    const at = part.indexOf('=');
    if (at > 0) parameters[part.slice(0, at).trim().toLowerCase()] = part.slice(at + 1).trim();
  }
  const quality = parameters.q === undefined ? 1 : Number(parameters.q);
  return { mediaType: mediaType.toLowerCase(), parameters, quality: Number.isNaN(quality) ? 0 : quality };
}

function formOf({ mediaType, parameters }: Clause, shapes: 'shapes' | 'plain'): OutputForm | undefined {
  const encoding = encodings[mediaType];
  if (encoding === undefined) return undefined;
  const { as, g, v } = parameters;
  if ((as ?? g ?? v) === undefined) return { encoding, as: 'Object', metaVersion: 'v1' };
  if (shapes === 'plain' || g !== 'meta.k8s.io' || (v !== 'v1' && v !== 'v1beta1')) return undefined;
  if (as !== 'Table' && as !== 'PartialObjectMetadata' && as !== 'PartialObjectMetadataList') return undefined;
  return as === 'Table' && encoding === 'protobuf' ? undefined : { encoding, as, metaVersion: v };
}
