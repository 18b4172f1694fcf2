import { isRecord } from '@orrery/api';
import { errorMessage } from '@orrery/runtime';

/** One line of a policy file, as it counts. `*` stands for everything, `''` for nothing. */
export interface AbacRule {
  readonly user: string;
  readonly group: string;
  readonly readonly: boolean;
  readonly apiGroup: string;
  readonly resource: string;
  readonly namespace: string;
  /** May end in `*`. */
  readonly nonResourcePath: string;
}

/** A line is no policy; the message names the line. */
export class AbacPolicyError extends Error {
  override readonly name = 'AbacPolicyError';
}

const textFields = ['user', 'group', 'apiGroup', 'resource', 'namespace', 'nonResourcePath'] as const;
const authenticated = 'system:authenticated';

/** Reads what upstream's `--authorization-policy-file` holds: one JSON object a line, `Policy` objects or the older bare rules, and comments. */
export function readAbacPolicy(source: string): AbacRule[] {
  return source
    .replace(/^\uFEFF/, '')
    .split(/\r?\n/)
    .flatMap((line, index) => {
      const text = line.trim();
      return text === '' || text.startsWith('#') ? [] : [ruleOf(text, index + 1)];
    });
}

function ruleOf(text: string, line: number): AbacRule {
  const object = parsed(text, line);
  const isOld = object.kind === undefined && object.apiVersion === undefined;
  if (!isOld && (object.kind !== 'Policy' || object.apiVersion !== 'abac.authorization.kubernetes.io/v1beta1')) {
    throw failure(line, `no Policy of abac.authorization.kubernetes.io/v1beta1`);
  }
  const spec = isOld ? object : (object.spec ?? {});
  if (!isRecord(spec)) throw failure(line, 'spec must be an object');
  const rule = fieldsOf(spec, line);
  return withEverybody(isOld ? oldRule(rule) : rule);
}

function parsed(text: string, line: number): Record<string, unknown> {
  try {
    const value: unknown = JSON.parse(text);
    if (isRecord(value)) return value;
  } catch (error) {
    throw failure(line, errorMessage(error));
  }
  throw failure(line, 'must be a JSON object');
}

function fieldsOf(spec: Record<string, unknown>, line: number): AbacRule {
  const { readonly = false } = spec;
  if (typeof readonly !== 'boolean') throw failure(line, 'readonly must be true or false');
  const texts = textFields.map((name) => {
    const value = spec[name] ?? '';
    if (typeof value !== 'string') throw failure(line, `${name} must be a text`);
    return [name, value] as const;
  });
  return { ...(Object.fromEntries(texts) as Record<(typeof textFields)[number], string>), readonly };
}

/** What a rule without a version leaves out stands for everything. */
function oldRule({ user, group, readonly, namespace, resource }: AbacRule): AbacRule {
  return {
    user,
    group: user === '' && group === '' ? authenticated : group,
    readonly,
    apiGroup: '*',
    resource: resource || '*',
    namespace: namespace || '*',
    nonResourcePath: namespace === '' && resource === '' ? '*' : '',
  };
}

/** `*` as a user or group means everybody who is known. */
function withEverybody(rule: AbacRule): AbacRule {
  return rule.user === '*' || rule.group === '*' ? { ...rule, user: '', group: authenticated } : rule;
}

function failure(line: number, detail: string): AbacPolicyError {
  return new AbacPolicyError(`the authorization policy cannot be read: line ${line}: ${detail}`);
}
