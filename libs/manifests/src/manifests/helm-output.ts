import { decodeText } from '@orrery/runtime';
import { parseDocuments, type ScannedDocument, scanValue } from './parse-manifests.ts';

/** The objects of a file, also those that have a defect, with the template that Helm's `# Source:` comment names in each origin. */
export function scanWithTemplates(
  bytes: Uint8Array,
  name: string,
  originOf = (template: string, place: string) => `${place}, from ${template}`,
): ScannedDocument[] {
  const templates = templatesByLine(decodeText(bytes));
  const documents = parseDocuments(bytes, name, { isGenerated: templates.length > 0 });
  return documents.flatMap(({ value, line }, index) => {
    const [template, place] = [templates[line - 1], `${name}:${line}, document ${index + 1}`];
    return scanValue(value, template === undefined ? place : originOf(template, place));
  });
}

function templatesByLine(text: string): (string | undefined)[] {
  if (!text.includes('# Source: ')) return [];
  let template: string | undefined;
  return text.split(/\r\n?|\n/).map((line) => {
    // A file in `crds` has one comment for all its documents.
    if (line.startsWith('---') && !template?.includes('/crds/')) template = undefined;
    template = /^# Source: ([^:]+\/(?:templates|crds)\/.+)/.exec(line)?.[1] ?? template;
    return template;
  });
}
