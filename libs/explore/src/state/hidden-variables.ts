import { type ApiObject, isRecord } from '@orrery/api/objects';

/**
 * The environment variables that a container of the object defines again with another value. A later definition may build on the earlier one, and
 * users may override a default that way, so those that `input` names are left out.
 */
export function hiddenVariables(object: ApiObject, input: unknown): string[] {
  const names = envListsIn(object).flatMap((env) =>
    env.flatMap((variable, index) => {
      const [name, text] = [String(variable.name), JSON.stringify(variable)];
      const hides = env.slice(0, index).some((earlier) => earlier.name === name && JSON.stringify(earlier) !== text);
      return hides && !JSON.stringify(env.slice(0, index + 1)).includes(`$(${name})`) ? name : [];
    }),
  );
  return [...new Set(names)].filter((name) => !JSON.stringify(input).includes(`"${name}"`));
}

function envListsIn(value: unknown): Record<string, unknown>[][] {
  if (isRecord(value) && value.image && Array.isArray(value.env)) return [value.env.filter(isRecord)];
  return Array.isArray(value) || isRecord(value) ? Object.values(value).flatMap(envListsIn) : [];
}
