import { readFileSync } from 'node:fs';
import { needsOfFile, needsOfTitle, sharesHost } from './needs.ts';

/** By what fraction of a run the last file of each kind has started. A slow file that started last would leave the other cores idle. */
const lastStart = { go: 0.3, exclusive: 0.7, slow: 0.6, other: 1 };

/** Jest's sequencer. It spreads each kind of file over the run, so that those which take turns seldom wait for each other. */
export default class FileOrder {
  sort<Test extends { readonly path: string }>(tests: readonly Test[]): Test[] {
    const files = tests
      .map((test) => ({ test, text: readFileSync(test.path, 'utf8') }))
      .sort((one, other) => other.text.length - one.text.length);
    return [...Map.groupBy(files, ({ test, text }) => kindOf(test.path, text))]
      .flatMap(([kind, all]) => all.map(({ test }, index) => ({ test, at: (lastStart[kind] * index) / all.length })))
      .sort((one, other) => one.at - other.at)
      .map(({ test }) => test);
  }

  /** The order is the same on every host. */
  cacheResults(): void {}
}

function kindOf(path: string, text: string): keyof typeof lastStart {
  if (sharesHost(path, text)) return 'exclusive';
  if ([...needsOfFile(path, text), ...needsOfTitle(text)].includes('go')) return 'go';
  return /\.(machine|simulation)\.test|@rotates|jest\.setTimeout/.test(path + text) ? 'slow' : 'other';
}
