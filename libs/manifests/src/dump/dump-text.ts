import { parseExactJson } from '@orrery/api/objects';
import { decodeText } from '@orrery/runtime';
import { ManifestError, parseDocuments } from '../manifests/parse-manifests.ts';

const logsBegin = '==== START logs for ';
const logsEnd = '==== END logs for ';
/** Support bundles redact YAML as text, which turns a value into an alias. */
const redactedScalar = /(?<= )\*{3}HIDDEN\*{3}/g;

/** PowerShell redirects output as UTF-16. Logs may be in any encoding, so invalid bytes are no error. */
export function decodeDump(bytes: Uint8Array): string {
  return decodeText(bytes).replaceAll('\r\n', '\n');
}

/** The YAML or JSON documents that kubectl has printed. `name` is for errors. Throws `ManifestError`. */
export function dumpDocuments(text: string, name: string): { value: unknown; origin: string }[] {
  if (!/^\s*(\[\s*)?\{\s*"/.test(text))
    return parseDocuments(text.replace(redactedScalar, 'HIDDEN'), name, { isGenerated: true }).map(
      ({ value, line }, index) => ({
        value,
        origin: `${name}:${line}, document ${index + 1}`,
      }),
    );
  // kubectl writes JSON documents one after another, each indented or on one line.
  return text.split(/(?<=\})\n+(?=\{)/).map((document, index) => {
    const origin = `${name}, document ${index + 1}`;
    try {
      return { value: parseExactJson(document), origin };
    } catch (cause) {
      // The parser's message would quote the text, which may be a Secret.
      if (cause instanceof SyntaxError) throw new ManifestError(origin, 'invalid or truncated JSON');
      throw cause;
    }
  });
}

/** Takes the logs out of the output of `kubectl cluster-info dump`, by `NAMESPACE/POD/CONTAINER`. A log need not end with a newline. */
export function splitLogs(text: string): { rest: string; logs: [container: string, log: string][] } {
  const [head = '', ...sections] = text.split(new RegExp(`^${logsBegin}`, 'm'));
  const logs: [string, string][] = [];
  const tails = sections.map((section) => {
    const end = section.lastIndexOf(logsEnd);
    if (end < 0) return '';
    const [title, container, pod] = /^container (\S+) of pod (\S+) ====\n/.exec(section) ?? [];
    if (title) logs.push([`${pod}/${container}`, section.slice(title.length, end)]);
    return section.slice(end).replace(/^.*\n?/, '');
  });
  return { rest: head + tails.join(''), logs };
}
