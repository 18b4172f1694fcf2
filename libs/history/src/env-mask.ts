import { parseJson } from '@orrery/api/simulation';

/** `env`, and the `extraEnv` and `envVars` of custom resources. */
const envField = /env(ironment|Vars)?$/i;

/**
 * Replaces the values of environment variables, which often are credentials. Equal values get equal numbers, so a copy still shows which variables have
 * changed, and a ReplicaSet's template still equals that of its Deployment.
 */
export class EnvMask {
  private readonly numbers = new Map<string, number>();

  /** Changes `value` in place, at any depth, and returns whether it had such a variable. */
  apply(value: unknown): boolean {
    if (typeof value !== 'object' || value === null) return false;
    let hasMasked = false;
    for (const [name, part] of Object.entries(value)) {
      if (name === 'annotations' && part) hasMasked = this.inAnnotations(part) || hasMasked;
      else if (Array.isArray(part) && envField.test(name)) hasMasked = this.inVariables(part) || hasMasked;
      else hasMasked = this.apply(part) || hasMasked;
    }
    return hasMasked;
  }

  private inVariables(variables: readonly unknown[]): boolean {
    const literals = variables.map(Object).filter(({ value }) => typeof value === 'string' && value !== '');
    for (const variable of literals) {
      const number = this.numbers.getOrInsertComputed(variable.value, () => this.numbers.size + 1);
      variable.value = `(masked ${number})`;
    }
    return literals.length > 0;
  }

  /** `kubectl apply` and tools like it copy the whole manifest into an annotation. */
  private inAnnotations(annotations: Record<string, unknown>): boolean {
    const masked = Object.entries(annotations).flatMap(([name, text]) => {
      const copy = typeof text === 'string' && /^\s*\{/.test(text) ? parseJson(text) : undefined;
      return this.apply(copy) ? [[name, JSON.stringify(copy)] as const] : [];
    });
    for (const [name, text] of masked) annotations[name] = text;
    return masked.length > 0;
  }
}
