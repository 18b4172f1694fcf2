import { useEffect, useState } from 'preact/hooks';
import { hasHistory } from '../connection/index.ts';
import { Dialog } from '../design/index.ts';
import { jump } from '../history/travel.ts';
import { type Command, commands, href, navigate } from '../navigation/index.ts';

export function Palette({ onClose }: { onClose(): void }) {
  const [query, setQuery] = useState('');
  const [index, setIndex] = useState(0);
  const words = query.toLowerCase().split(/\s+/);
  const named = commands.value.filter(({ group, title }) =>
    words.every((word) => `${group} ${title}`.toLowerCase().includes(word)),
  );
  // `web` more likely names an object than the middle of MutatingWebhookConfigurations.
  const { leading = [], inner = [] } = Object.groupBy(named, ({ group, title }) =>
    words.every((word) => ` ${group} ${title}`.toLowerCase().includes(` ${word}`)) ? 'leading' : 'inner',
  );
  const matches = [...timeCommands(query.trim()), ...leading, ...searchCommands(query.trim()), ...inner];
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
        aria-expanded="true"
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
      <div id="commands" class="palette-list" role="listbox" aria-label="Results">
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
    </Dialog>
  );
}

function timeCommands(when: string): Command[] {
  const isTime = hasHistory.value && /^(#?\d|start$)/.test(when);
  return isTime ? [{ group: 'Time', title: `Go to ${when}`, run: () => void jump(when) }] : [];
}

function searchCommands(q: string): Command[] {
  const views = q === '' ? [] : hasHistory.value ? ['objects', 'changes'] : ['objects'];
  return views.map((view) => ({
    group: 'Search',
    title: `“${q}” in ${view}`,
    run: () => navigate(href([view], { q })),
  }));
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
