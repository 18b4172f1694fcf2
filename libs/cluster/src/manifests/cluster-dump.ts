import { parseExactJson } from '@orrery/api/objects';
import { type ManifestDocument, ManifestError, manifestsIn, parseManifests } from './parse-manifests.ts';

const logsBegin = '==== START logs for ';
const logsEnd = '==== END logs for ';

/** The objects in the output of `kubectl get` or `kubectl cluster-info dump`, as YAML or JSON. `name` is for errors. Throws `ManifestError`. */
export function parseDump(bytes: Uint8Array, name: string): ManifestDocument[] {
  // PowerShell redirects output as UTF-16. Logs may be in any encoding, so invalid bytes are no error.
  const encoding = bytes[0] === 0xff ? 'utf-16le' : bytes[0] === 0xfe ? 'utf-16be' : 'utf-8';
  const text = withoutLogs(new TextDecoder(encoding).decode(bytes).replaceAll('\r\n', '\n'));
  if (!/^\s*\{\s*"/.test(text)) return parseManifests(text, name);
  // kubectl writes JSON documents one after another, each indented or on one line.
  return text.split(/(?<=\})\n+(?=\{)/).flatMap((document, index) => {
    const origin = `${name}, document ${index + 1}`;
    try {
      return manifestsIn(parseExactJson(document), origin);
    } catch (cause) {
      // The parser's message would quote the text, which may be a Secret.
      if (cause instanceof SyntaxError) throw new ManifestError(origin, 'invalid or truncated JSON');
      throw cause;
    }
  });
}

/** A log need not end with a newline. */
function withoutLogs(text: string): string {
  const [head = '', ...sections] = text.split(new RegExp(`^${logsBegin}`, 'm'));
  const tails = sections.map((section) => {
    const end = section.lastIndexOf(logsEnd);
    return end < 0 ? '' : section.slice(end).replace(/^.*\n?/, '');
  });
  return head + tails.join('');
}
