import { duplicateValue, type FieldError, invalidValue, required, validateDomainPrefixedPath } from '@orrery/api';
import { type CelType, type CompiledExpression, types } from '@orrery/cel';
import type {
  ClaimMappings,
  ClaimOrExpression,
  ClaimValidationRule,
  ExtraMapping,
  JwtAuthenticatorConfig,
  PrefixedClaimOrExpression,
  UserValidationRule,
} from './authentication-configuration.ts';
import { compileAt, type environments, selectedClaims } from './claim-expressions.ts';
import { validateIssuer } from './issuer-validation.ts';

/** Where a part of the user comes from. */
export type ClaimSource =
  | { readonly kind: 'claim'; readonly claim: string; readonly prefix: string }
  | { readonly kind: 'expression'; readonly expression: CompiledExpression };

/** An expression that must be true. */
export interface Condition {
  readonly expression: CompiledExpression;
  readonly message: string;
}

/** What becomes of the claims of one issuer's tokens, ready to be applied. */
export interface JwtRules {
  readonly requiredClaims: ReadonlyMap<string, string>;
  readonly claimConditions: readonly Condition[];
  readonly username: ClaimSource;
  readonly groups?: ClaimSource;
  readonly uid?: ClaimSource;
  readonly extra: readonly { readonly key: string; readonly expression: CompiledExpression }[];
  readonly userConditions: readonly Condition[];
}

const bothText = "claim and expression can't both be set";
const neitherText = 'claim or expression is required';
const withExpressionText = 'may not be specified when expression is set';
const unverifiedEmailText =
  'claims.email_verified must be used in claimMappings.username.expression or claimMappings.extra[*].valueExpression or claimValidationRules[*].expression when claims.email is used in claimMappings.username.expression';

/** `rules` only where there are no findings. `disallowed` as for `validateIssuer`; `at`: the path of `config`. */
export function compileRules(
  config: JwtAuthenticatorConfig,
  disallowed: readonly string[],
  at: string,
): { readonly rules?: JwtRules; readonly findings: readonly FieldError[] } {
  return new RulesCompiler(validateIssuer(config.issuer, disallowed, `${at}.issuer`)).compile(config, at);
}

class RulesCompiler {
  constructor(private readonly findings: FieldError[]) {}

  compile(config: JwtAuthenticatorConfig, at: string): { rules?: JwtRules; findings: readonly FieldError[] } {
    const { claimValidationRules = [], claimMappings = {}, userValidationRules = [] } = config;
    const claimConditions = this.claimConditions(claimValidationRules, `${at}.claimValidationRules`);
    const mappings = this.mappings(claimMappings, `${at}.claimMappings`);
    if (mappings.username?.kind === 'expression') {
      this.checkEmail(mappings.username.expression.source, claimMappings, claimConditions, `${at}.claimMappings`);
    }
    const userConditions = this.userConditions(userValidationRules, `${at}.userValidationRules`);
    const { findings } = this;
    const { username } = mappings;
    if (findings.length > 0 || username === undefined) return { findings };
    const requiredClaims = new Map(
      claimValidationRules.flatMap(({ claim, requiredValue = '' }) => (claim ? [[claim, requiredValue]] : [])),
    );
    return { rules: { ...mappings, username, requiredClaims, claimConditions, userConditions }, findings };
  }

  private claimConditions(rules: readonly ClaimValidationRule[], list: string): Condition[] {
    const claims = new Set<string>();
    const sources = new Set<string>();
    return rules.flatMap(({ claim = '', requiredValue = '', expression = '', message = '' }, index) => {
      const at = `${list}[${index}]`;
      if (claim !== '' && expression !== '') return this.refuse(invalidValue(at, claim, bothText));
      if (claim === '' && expression === '') return this.refuse(required(at, neitherText));
      if (claim !== '') {
        if (message !== '') {
          this.refuse(invalidValue(`${at}.message`, message, 'may not be specified when claim is set'));
        }
        return claims.size === claims.add(claim).size ? this.refuse(duplicateValue(`${at}.claim`, claim)) : [];
      }
      if (requiredValue !== '') this.refuse(invalidValue(`${at}.requiredValue`, requiredValue, withExpressionText));
      return this.condition(`${at}.expression`, expression, message, 'claims', sources);
    });
  }

  private userConditions(rules: readonly UserValidationRule[], list: string): Condition[] {
    const sources = new Set<string>();
    return rules.flatMap(({ expression = '', message = '' }, index) => {
      const at = `${list}[${index}].expression`;
      return expression === '' ? this.refuse(required(at)) : this.condition(at, expression, message, 'user', sources);
    });
  }

  /** `sources`: the expressions before it in its list. */
  private condition(
    at: string,
    source: string,
    message: string,
    variable: keyof typeof environments,
    sources: Set<string>,
  ): Condition[] {
    if (sources.size === sources.add(source).size) return this.refuse(duplicateValue(at, source));
    const expression = this.expression(at, source, variable, types.bool);
    return expression === undefined ? [] : [{ expression, message }];
  }

  private mappings(
    { username = {}, groups = {}, uid = {}, extra = [] }: ClaimMappings,
    at: string,
  ): Pick<JwtRules, 'groups' | 'uid' | 'extra'> & { readonly username: ClaimSource | undefined } {
    const name = this.prefixedSource(username, `${at}.username`);
    const isNamed = username.claim || username.expression;
    if (!isNamed) this.refuse(required(`${at}.username`, neitherText));
    return {
      username: name,
      groups: this.prefixedSource(groups, `${at}.groups`),
      uid: this.source(uid, `${at}.uid`),
      extra: this.extra(extra, `${at}.extra`),
    };
  }

  private prefixedSource(mapping: PrefixedClaimOrExpression, at: string): ClaimSource | undefined {
    const { claim, prefix, expression } = mapping;
    if (expression && !claim && prefix !== undefined) {
      this.refuse(invalidValue(`${at}.prefix`, prefix, withExpressionText));
    }
    if (claim && !expression && prefix === undefined) {
      const detail = 'prefix is required when claim is set. It can be set to an empty string to disable prefixing';
      this.refuse(required(`${at}.prefix`, detail));
    }
    return this.source(mapping, at, prefix);
  }

  private source({ claim, expression }: ClaimOrExpression, at: string, prefix = ''): ClaimSource | undefined {
    if (claim && expression) this.refuse(invalidValue(at, '', bothText));
    else if (claim) return { kind: 'claim', claim, prefix };
    else if (expression) {
      const compiled = this.expression(`${at}.expression`, expression, 'claims');
      return compiled && { kind: 'expression', expression: compiled };
    }
    return undefined;
  }

  private extra(mappings: readonly ExtraMapping[], list: string): { key: string; expression: CompiledExpression }[] {
    const keys = new Set<string>();
    return mappings.flatMap(({ key = '', valueExpression = '' }, index) => {
      const at = `${list}[${index}]`;
      this.findings.push(...validateExtraKey(key, `${at}.key`));
      if (keys.size === keys.add(key).size) return this.refuse(duplicateValue(`${at}.key`, key));
      if (valueExpression === '') return this.refuse(required(`${at}.valueExpression`));
      const expression = this.expression(`${at}.valueExpression`, valueExpression, 'claims');
      return expression === undefined ? [] : [{ key, expression }];
    });
  }

  /** Anybody may have an address in his claims that is not his. */
  private checkEmail(
    source: string,
    { extra = [] }: ClaimMappings,
    conditions: readonly Condition[],
    at: string,
  ): void {
    if (!selectedClaims(source).has('email')) return;
    const sources = [
      source,
      ...conditions.map(({ expression }) => expression.source),
      ...extra.map(({ valueExpression = '' }) => valueExpression),
    ];
    if (sources.some((text) => text !== '' && selectedClaims(text).has('email_verified'))) return;
    this.refuse(invalidValue(`${at}.username.expression`, source, unverifiedEmailText));
  }

  private expression(
    at: string,
    source: string,
    variable: keyof typeof environments,
    result?: CelType,
  ): CompiledExpression | undefined {
    const { expression, findings } = compileAt(at, source, variable, result);
    this.findings.push(...findings);
    return expression;
  }

  private refuse(finding: FieldError): [] {
    this.findings.push(finding);
    return [];
  }
}

/** Keys belong to whoever the domain in front of them belongs to. */
function validateExtraKey(key: string, at: string): FieldError[] {
  const findings = validateDomainPrefixedPath(key, at);
  if (key !== key.toLowerCase()) findings.push(invalidValue(at, key, 'must be lowercase'));
  if (/^(?:.*\.)?(?:kubernetes|k8s)\.io\//.test(key)) {
    const detail = 'k8s.io, kubernetes.io and their subdomains are reserved for Kubernetes use';
    findings.push(invalidValue(at, key, detail));
  }
  return findings;
}
