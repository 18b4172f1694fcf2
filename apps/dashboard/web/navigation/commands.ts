import { signal } from '@preact/signals';
import { useEffect, useRef } from 'preact/hooks';

/** An entry of the command palette; with `keys` also a shortcut, listed by `?`. */
export interface Command {
  readonly title: string;
  readonly group: string;
  /** Values of `KeyboardEvent.key`, separated by spaces: `/`, `g o`. */
  readonly keys?: string;
  run(): void;
}

export const commands = signal<readonly Command[]>([]);

/** Offers commands while the component is shown. */
export function useCommands(offered: readonly Command[]): void {
  const latest = useRef(offered);
  latest.current = offered;
  useEffect(() => {
    const own = offered.map((command, index) => ({ ...command, run: () => latest.current[index]?.run() }));
    commands.value = [...commands.peek(), ...own];
    return () => {
      commands.value = commands.peek().filter((command) => !own.includes(command));
    };
  }, [offered.map(({ title }) => title).join('\n')]);
}

let previousKey = '';

addEventListener('keydown', (event) => {
  if (event.key === 'Shift') return;
  const isTyping = (event.target as Element).closest?.(
    'input:not([type=range], [type=checkbox]), textarea, select, [contenteditable], dialog',
  );
  if (isTyping || event.metaKey || event.ctrlKey || event.altKey || event.defaultPrevented) return;
  const withKeys = (keys: string) => commands.peek().findLast((command) => command.keys === keys);
  const command = withKeys(`${previousKey} ${event.key}`) ?? withKeys(event.key);
  previousKey = command ? '' : event.key;
  if (!command) return;
  event.preventDefault();
  command.run();
});
