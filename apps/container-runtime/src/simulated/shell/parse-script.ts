import { forEachChild, type ParsedScript, parse, type SyntaxNode } from 'unbash';
import { builtins } from './builtins.ts';
import { isSimulated, isUtility } from './known-programs.ts';
import type { Process } from './process.ts';
import { NotUnderstood } from './shell-world.ts';

/** Of the syntax tree; the interpreter recurses as deep. */
const nestingMax = 200;

/** Parses a script, and notes in the run which kinds of programs it names. */
export function parseScript(text: string, { run }: Process): ParsedScript {
  run.spend(text.length * 4);
  const script = parse(text);
  const commands = new Set<string>();
  const functions = new Set<string>();
  const visit = (node: SyntaxNode, depth: number): void => {
    if (depth > nestingMax || (node.type === 'Script' && node.errors?.length)) throw new NotUnderstood('the syntax');
    if (node.type === 'Function') functions.add(node.name.value);
    if (node.type === 'Command' && node.name) {
      const [first] = node.args;
      commands.add(node.name.value === 'exec' && first?.type === 'Word' ? first.value : node.name.value);
    }
    forEachChild(node, (child) => visit(child, depth + 1));
  };
  visit(script, 0);
  for (const name of commands) {
    if (functions.has(name) || builtins.has(name) || isSimulated(name)) continue;
    run.name(isUtility(name) ? 'utilities' : 'unknown');
  }
  return script;
}
