import { readFileSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import { checkValue } from '@orrery/chaos';
import { type ManifestDocument, ManifestError, manifestsIn, parseDocuments, readManifestPath } from '@orrery/manifests';
import { field } from '@orrery/operator';
import { errorMessage } from '@orrery/runtime';
import { compileCheck } from './checks.ts';
import type { Step } from './scenario.ts';

const texts = () => field.array(field.string({ maxLength: 4096 }), { maxItems: 100 }).optional();
const fileField = field.object({
  manifests: texts(),
  serviceAccount: field.string({ maxLength: 320 }).optional(),
  env: field.json().optional(),
  nodes: field.integer({ minimum: 0, maximum: 20 }).optional(),
  webhookPort: field.integer({ minimum: 1, maximum: 65_535 }).optional(),
  ignore: texts(),
  always: texts(),
  steps: field.array(field.json(), { maxItems: 50 }).optional(),
});
const stepField = field.object({
  name: field.string({ maxLength: 100 }).optional(),
  check: field.string({ maxLength: 4096 }).optional(),
});
const actions = ['apply', 'patch', 'delete'] as const;

type Written = (typeof fileField)['types']['read'];

/** The file of `--steps`, with the files that it names read. */
export interface StepsFile extends Omit<Written, 'manifests' | 'steps' | 'env'> {
  readonly manifests?: readonly ManifestDocument[];
  readonly steps?: readonly Step[];
  readonly env?: Readonly<Record<string, string>>;
}

/** Throws `ManifestError`. */
export function readStepsFile(path: string): StepsFile {
  try {
    const documents = parseDocuments(readFileSync(path), path);
    if (documents.length !== 1) throw new Error(`expected one YAML document, not ${documents.length}`);
    const written = documents[0]?.value;
    checkValue(fileField, written, 'file');
    const { manifests = [], steps = [], env = {}, ...rest } = written as Written;
    for (const expression of rest.always ?? []) compileCheck(expression);
    return {
      ...rest,
      env: Object.fromEntries(Object.entries(env).map(variable)),
      manifests: objectsIn(manifests, path),
      steps: steps.map((step, index) => stepOf(step, index, path)),
    };
  } catch (cause) {
    throw cause instanceof ManifestError ? cause : new ManifestError(path, errorMessage(cause), { cause });
  }
}

function variable([name, value]: [string, unknown]): [string, string] {
  if (typeof value === 'object') throw new Error(`env.${name} must be a string: put it in quotes`);
  return [name, String(value)];
}

function stepOf(written: Record<string, unknown>, index: number, file: string): Step {
  const place = `steps[${index}]`;
  const [action, another] = actions.filter((name) => name in written);
  if (action === undefined || another) throw new Error(`${place} needs exactly one of ${actions.join(', ')}`);
  const { [action]: source, ...rest } = written;
  checkValue(stepField, rest, place);
  const { name = `step ${index + 1}`, check } = rest as Partial<Step>;
  if (check !== undefined) compileCheck(check);
  const objects = objectsIn(source, file, `${file}, ${place}`).map(({ object }) => object);
  if (objects.length === 0) throw new Error(`${place} has no objects`);
  return { name, action, objects, check };
}

/** An object, a path from the file's directory, or a list of these. */
function objectsIn(source: unknown, file: string, origin = file): ManifestDocument[] {
  if (Array.isArray(source)) return source.flatMap((item) => objectsIn(item, file, origin));
  if (typeof source !== 'string') return manifestsIn(source, origin);
  return readManifestPath(isAbsolute(source) ? source : join(dirname(file), source));
}
