import { MutationMisfitError } from './apply-mutation.driver.ts';
import type { Mutation } from './mutations.ts';

type Edit = Pick<Mutation, 'name' | 'file' | 'find' | 'replace'>;

/** The global that names the bug that is switched on. */
export const mutationSwitch = 'orreryPlantedBug';

/** The bundle's text with each bug behind the switch, so that one warm process can try them all. Throws `MutationMisfitError`. */
export function plantAll(bundle: string, mutations: readonly Edit[]): string {
  // esbuild puts a comment with its path before the code of each file.
  const sections = bundle.split(/^(?=\/\/ \S+$)/m);
  for (const mutation of mutations) plant(sections, mutation);
  return sections.join('');
}

function plant(sections: string[], { name, file, find, replace }: Edit): void {
  let matches = 0;
  for (const [index, section] of sections.entries()) {
    if (!section.startsWith(`// ${file}\n`)) continue;
    sections[index] = section.replace(bundledForm(find), (original) => {
      matches += 1;
      return `(globalThis.${mutationSwitch} === '${name}' ? ${replace.replaceAll('$&', () => original)} : ${original})`;
    });
  }
  if (matches !== 1) throw new MutationMisfitError(name, matches);
}

/** esbuild numbers names that collide, and has its own quotes and spacing. */
function bundledForm(expression: string): RegExp {
  const tokens =
    expression
      .replaceAll('undefined', 'void 0')
      .replaceAll("'", '"')
      .match(/\w+|\S/g) ?? [];
  return new RegExp(tokens.map((token) => (/\w/.test(token) ? `\\b${token}\\d*\\b` : `\\${token}`)).join('\\s*'), 'g');
}
