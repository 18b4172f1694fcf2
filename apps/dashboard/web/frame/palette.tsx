import { useEffect, useState } from 'preact/hooks';
import { Dialog } from '../design/index.ts';
import { type Command, commands } from '../navigation/index.ts';

export function Palette({ onClose }: { onClose(): void }) {
  const [query, setQuery] = useState('');
  const [index, setIndex] = useState(0);
  const words = query.toLowerCase().split(/\s+/);
  const matches = commands.value.filter(({ group, title }) =>
    words.every((word) => `${group} ${title}`.toLowerCase().includes(word)),
  );
  const selected = Math.min(index, matches.length - 1);
  useEffect(() => {
    document.getElementById(`command-${selected}`)?.scrollIntoView({ block: 'nearest' });
  }, [selected]);
  const run = (command: Command | undefined): void => {
    if (!command) return;
    onClose();
    command.run();
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (step !== undefined) setIndex((selected + step + matches.length) % Math.max(1, matches.length));
    else if (event.key === 'Enter') run(matches[selected]);
    else return;
    event.preventDefault();
  };
  return (
    <Dialog title="Search" onClose={onClose}>
      <input
        class="input palette-input"
        role="combobox"
        aria-label="Search"
        aria-expanded={matches.length > 0}
        aria-controls="commands"
        aria-activedescendant={selected < 0 ? undefined : `command-${selected}`}
        placeholder="An object, a view, a command, or a time such as 10m"
        value={query}
        onInput={({ currentTarget }) => {
          setQuery(currentTarget.value);
          setIndex(0);
        }}
        onKeyDown={onKeyDown}
      />
      <div id="commands" class="palette-list" role="listbox" aria-label="Results" hidden={matches.length === 0}>
        {matches.map((command, at) => (
          // biome-ignore lint/a11y/useKeyWithClickEvents: the combobox handles the keys
          <div
            key={command.group + command.title}
            id={`command-${at}`}
            role="option"
            tabIndex={-1}
            aria-selected={at === selected}
            onClick={() => run(command)}
          >
            <span class="muted truncate palette-group">{command.group}</span>
            <span class="spacer truncate">{command.title}</span>
            <Keys keys={command.keys} />
          </div>
        ))}
      </div>
      {matches.length === 0 && <p class="muted">Nothing matches.</p>}
    </Dialog>
  );
}

export function Keys({ keys }: { readonly keys: string | undefined }) {
  return (
    <>
      {keys?.split(' ').map((key) => (
        <kbd key={key}>{key}</kbd>
      ))}
    </>
  );
}
