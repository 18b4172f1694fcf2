import { jsonKind } from '@orrery/api';
import { type CelValue, ListValue } from '@orrery/cel';
import type { UserInfo } from '../user-info.ts';
import { type environments, evaluate } from './claim-expressions.ts';
import { type Claims, claimsValue, userValue } from './claims-value.ts';
import type { ClaimSource, Condition, JwtRules } from './jwt-rules.ts';

/** The claims of a token do not make a user; the message is upstream's. */
export class ClaimsError extends Error {
  override readonly name = 'ClaimsError';
}

const credentialId = 'authentication.kubernetes.io/credential-id';
const stringsText = 'expression must return a string or a list of strings';

/** The user that verified claims stand for. Throws `ClaimsError`, `ExpressionError`. */
export function userOfClaims(claims: Claims, rules: JwtRules): UserInfo {
  const value = claimsValue(claims);
  const uid = rules.uid && textOf(claims, value, rules.uid, 'uid');
  const extra = extraOf(claims, value, rules);
  const user: UserInfo = {
    name: nameOf(claims, value, rules.username),
    ...(uid && { uid }),
    groups: rules.groups ? groupsOf(claims, value, rules.groups) : [],
    ...(Object.keys(extra).length > 0 && { extra }),
  };
  checkRequired(claims, rules.requiredClaims);
  checkConditions(rules.claimConditions, 'claims', value);
  if (rules.userConditions.length > 0) checkConditions(rules.userConditions, 'user', userValue(user));
  return user;
}

function nameOf(claims: Claims, value: CelValue, source: ClaimSource): string {
  const name = textOf(claims, value, source, 'username');
  if (name === '') {
    throw new ClaimsError(
      `oidc: empty username via ${source.kind === 'claim' ? 'claim' : 'CEL expression'} is not allowed`,
    );
  }
  if (source.kind === 'expression') return name;
  if (source.claim === 'email' && Object.hasOwn(claims, 'email_verified')) {
    const verified = claims.email_verified;
    if (typeof verified !== 'boolean') {
      throw new ClaimsError(`oidc: parse 'email_verified' claim: ${unmarshalText(verified, 'bool')}`);
    }
    if (!verified) throw new ClaimsError('oidc: email not verified');
  }
  return `${source.prefix}${name}`;
}

/** `part`: `username` or `uid`. */
function textOf(claims: Claims, value: CelValue, source: ClaimSource, part: string): string {
  if (source.kind === 'claim') {
    const at = part === 'username' ? 'username claims' : `${part} claim`;
    return stringClaim(claims, source.claim, `parse ${at} ${JSON.stringify(source.claim)}`);
  }
  const result = evaluate(source.expression, 'claims', value);
  if (typeof result === 'string') return result;
  throw new ClaimsError(
    `oidc: error evaluating ${part} claim expression: ${part} claim expression must return a string`,
  );
}

function groupsOf(claims: Claims, value: CelValue, source: ClaimSource): string[] {
  if (source.kind === 'expression') {
    return stringsOf(evaluate(source.expression, 'claims', value), 'error evaluating group claim expression');
  }
  const { claim, prefix } = source;
  if (!Object.hasOwn(claims, claim)) return [];
  const groups = [claims[claim] ?? []].flat();
  const wrong = groups.find((group) => typeof group !== 'string');
  if (wrong !== undefined) {
    throw new ClaimsError(`oidc: parse groups claim ${JSON.stringify(claim)}: ${unmarshalText(wrong, 'string')}`);
  }
  return groups.map((group) => `${prefix}${group}`);
}

function extraOf(claims: Claims, value: CelValue, { extra }: JwtRules): Record<string, string[]> {
  const mapped = extra.map(({ key, expression }): [string, string[]] => {
    const problem = `error evaluating extra claim expression: ${expression.source}`;
    return [key, stringsOf(evaluate(expression, 'claims', value), problem)];
  });
  const { jti } = claims;
  return Object.fromEntries([
    ...(typeof jti === 'string' && jti !== '' ? [[credentialId, [`JTI=${jti}`]] as const] : []),
    ...mapped.filter(([, values]) => values.length > 0),
  ]);
}

/** Empty texts and null are no values. */
function stringsOf(result: CelValue, problem: string): string[] {
  if (result === null) return [];
  const values = result instanceof ListValue ? [...result] : [result];
  if (values.every((value) => typeof value === 'string')) return values.filter((value) => value !== '');
  throw new ClaimsError(`oidc: ${problem}: ${stringsText}`);
}

function checkRequired(claims: Claims, required: ReadonlyMap<string, string>): void {
  for (const [claim, wanted] of required) {
    if (!Object.hasOwn(claims, claim)) {
      throw new ClaimsError(`oidc: required claim ${claim} not present in ID token`);
    }
    const found = stringClaim(claims, claim, `parse claim ${claim}`);
    if (found === wanted) continue;
    throw new ClaimsError(`oidc: required claim ${claim} value does not match. Got = ${found}, want = ${wanted}`);
  }
}

function checkConditions(conditions: readonly Condition[], variable: keyof typeof environments, value: CelValue): void {
  for (const { expression, message } of conditions) {
    if (evaluate(expression, variable, value) === true) continue;
    const rule = variable === 'claims' ? 'claim validation expression' : 'user info validation rule';
    const problem = `validation expression '${expression.source}' failed: ${message}`;
    throw new ClaimsError(`oidc: error evaluating ${rule}: ${problem}`);
  }
}

function stringClaim(claims: Claims, claim: string, doing: string): string {
  if (!Object.hasOwn(claims, claim)) throw new ClaimsError(`oidc: ${doing}: claim not present`);
  const value = claims[claim] ?? '';
  if (typeof value === 'string') return value;
  throw new ClaimsError(`oidc: ${doing}: ${unmarshalText(value, 'string')}`);
}

/** What Go's decoder says. */
function unmarshalText(value: unknown, wanted: 'string' | 'bool'): string {
  return `json: cannot unmarshal ${jsonKind(value)} into Go value of type ${wanted}`;
}
