import { parseLabelSelector, SelectorError } from '@orrery/api/objects';
import { badRequest } from '../problem.ts';

/** The spaces that the API allows within one selector. Any other separates two terms. */
const innerSpaces = /\s*(?:[=,<>]|!=)\s*|\s+(?:in|notin)\s*\([^)]*\)?|![ \t]+/g;
/** A word alone is searched as text, although the API would take it for a label that must exist. */
const selectorSign = /[=!(,<>]/;

/** Splits what the user has typed into words and label selectors, which the API's parser reads. Throws `ProblemError`. */
export function searchTerms(search: string): { words: string[]; labels: ReturnType<typeof parseLabelSelector> } {
  const joined = search.replace(innerSpaces, (part) => part.replace(/\s/g, '\0'));
  const terms = joined.match(/\S+/g)?.map((term) => term.replaceAll('\0', ' ')) ?? [];
  const { selectors = [], words = [] } = Object.groupBy(terms, (term) =>
    selectorSign.test(term) ? 'selectors' : 'words',
  );
  try {
    return { words: words.map((word) => word.toLowerCase()), labels: parseLabelSelector(selectors.join(',')) };
  } catch (error) {
    throw error instanceof SelectorError ? badRequest(`Invalid label selector: ${error.message}`) : error;
  }
}
