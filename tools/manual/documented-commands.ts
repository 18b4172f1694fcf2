import type { MarkdownPage } from './markdown-page.ts';
import { parseTranscript } from './transcript.ts';

/** Everything on a page that a reader may type: code spans, and lines of shell blocks without their comments. */
export function shellLines(page: MarkdownPage): string[] {
  const blocks = [...page.blocks(''), ...page.blocks('sh')];
  const typed = page.blocks('console').flatMap((block) => parseTranscript(block).map(({ command }) => command));
  const lines = blocks.flatMap((block) => block.replaceAll('\\\n', ' ').split('\n'));
  return [...page.codeSpans, ...typed, ...lines].map((line) => line.replace(/(^|\s)#.*/, ''));
}

/** The arguments of each call of `orrery` in a shell line. */
export function orreryCalls(line: string): string[][] {
  const call = /(?:^|[(|&;]\s*|npx (?:--no-install )?)orrery ((?:'[^']*'|"[^"]*"|[^|&;)>'"])+)/g;
  return [...line.matchAll(call)].map(([, args = '']) =>
    (args.match(/(?:'[^']*'|"[^"]*"|[^\s'"])+/g) ?? []).map((word) => word.replace(/['"]/g, '')),
  );
}

/** The names of the npm scripts that a shell line runs. */
export function npmScripts(line: string): string[] {
  return [...line.matchAll(/\bnpm run (?:(?:-s|--silent) )?([a-z][\w:-]*)/g)].map(([, name = '']) => name);
}

/** Whether the text has a command that may download the npm registry's `orrery`, an unrelated package. */
export function fetchesFromRegistry(text: string): boolean {
  return /\b(npx|npm (exec|i|install|add))( (?!--no-install)-[\w-]+)* orrery(@\S+)?(?![\w./-])/.test(text);
}
