import { type Command, commonFlags } from './command.ts';
import { findCommand, flagsOfAll, skim } from './command-line.ts';

/** The scripts ask `orrery complete`, so they never get old. Where it offers nothing, the shell offers files. */
export const completionScripts: ReadonlyMap<string, string> = new Map([
  [
    'bash',
    `_orrery() {
  local word
  COMPREPLY=()
  while IFS= read -r word; do COMPREPLY+=("$word"); done < <("$1" complete -- "\${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null)
}
complete -o default -F _orrery orrery`,
  ],
  [
    'zsh',
    `_orrery() {
  local -a found
  found=(\${(f)"$("$words[1]" complete -- "\${(@)words[2,CURRENT]}" 2>/dev/null)"})
  if (( $#found )); then compadd -a found; else _files; fi
}
compdef _orrery orrery`,
  ],
  [
    'fish',
    `function __orrery_complete
  set -l words (commandline -opc)
  set -l current (commandline -ct)
  set -l found ($words[1] complete -- $words[2..] "$current" 2>/dev/null)
  if set -q found[1]; printf '%s\\n' $found; else; __fish_complete_path "$current"; end
end
complete -c orrery -f -a '(__orrery_complete)'`,
  ],
]);

/** The words that a placeholder such as `CLUSTER` stands for on this machine, given the flags typed so far. */
export type LookUp = (placeholder: string, values: Readonly<Record<string, unknown>>) => Promise<readonly string[]>;

/** The ways to finish the last of `typed`. */
export async function completions(
  typed: readonly string[],
  commands: readonly Command[],
  lookUp: LookUp,
): Promise<string[]> {
  // Bash makes three words of `--bus=m`.
  const before = typed.slice(0, -1).filter((word) => word !== '=');
  const begun = (typed.at(-1) ?? '').replace(/^=$/, '');
  const flags = flagsOfAll(commands);
  const { positionals, values } = skim(before, flags);
  const words = positionals[0] === 'help' ? positionals.slice(1) : positionals;
  const command = findCommand(words, commands);
  const choicesOf = (placeholder = '') =>
    placeholder.includes('|') ? placeholder.split('|') : lookUp(placeholder.replace(/[[\].]/g, ''), values);
  const candidates = async () => {
    const awaited = before.at(-1)?.startsWith('--') ? flags[before.at(-1)?.slice(2) ?? '']?.value : undefined;
    if (awaited !== undefined) return choicesOf(awaited);
    if (begun.startsWith('-')) return Object.keys({ ...command?.flags, ...commonFlags }).map((name) => `--${name}`);
    const operands = command ? await choicesOf(command.operands?.[words.length - command.name.split(' ').length]) : [];
    return [...operands, ...nextWords(words, commands)];
  };
  return [...new Set(await candidates())].filter((word) => word.startsWith(begun));
}

function nextWords(words: readonly string[], commands: readonly Command[]): string[] {
  return commands
    .filter(({ internal }) => !internal)
    .map(({ name }) => name.split(' '))
    .filter((name) => words.every((word, index) => name[index] === word))
    .flatMap((name) => name[words.length] ?? []);
}
