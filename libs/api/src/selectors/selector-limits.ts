import { SelectorError } from './selector-error.ts';

const lengthMax = 128 * 1024;
/** Each is checked against each object of a list and each event of a watch. The values of one `in` cost nothing more. */
const requirementsMax = 500;

/** What `parse` makes of a selector's text. Throws `SelectorError` past the limits. */
export function boundedRequirements<T>(text: string, parse: () => T[]): T[] {
  if (text.length > lengthMax) throw new SelectorError(`selector is too long: limit is ${lengthMax} bytes`);
  const requirements = parse();
  if (requirements.length <= requirementsMax) return requirements;
  throw new SelectorError(`selector has ${requirements.length} requirements: limit is ${requirementsMax}`);
}
