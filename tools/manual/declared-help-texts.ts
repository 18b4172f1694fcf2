import { globSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repository } from './markdown-page.ts';

const registration = /\.(counter|gauge|histogram|computed)\(|new Durations\(|name: '[a-z]+_\w+',\s+help:/;
/** A string after `help`, or a sentence after a metric's name in the arguments of a local function. */
const helpText = /(?:\bhelp(?::| =)|'[a-z_]+',)\s*(['"`])((?:[A-Z[]|1 ).*? .*?)\1/g;

/** The help texts in the source files that declare metrics, each up to its first placeholder. */
export function declaredHelpTexts(): { path: string; text: string }[] {
  const paths = globSync('{apps,libs}/*/src', { cwd: repository }).flatMap((folder) =>
    readdirSync(join(repository, folder), { recursive: true, encoding: 'utf8' }).map((file) => join(folder, file)),
  );
  return paths
    .filter((path) => /(?<!\.test|\.fixture)\.ts$/.test(path))
    .flatMap((path) => {
      const source = readFileSync(join(repository, path), 'utf8');
      if (!registration.test(source)) return [];
      return [...source.matchAll(helpText)].map(([, , text = '']) => ({ path, text: text.replace(/\$\{.*/, '') }));
    });
}
