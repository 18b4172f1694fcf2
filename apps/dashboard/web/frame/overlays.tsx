import { signal } from '@preact/signals';
import { Dialog } from '../design/index.ts';
import { commands } from '../navigation/index.ts';
import { Keys, Palette } from './palette.tsx';

export const overlay = signal<'palette' | 'shortcuts' | undefined>(undefined);

addEventListener('keydown', (event) => {
  if (event.key !== 'k' || !(event.metaKey || event.ctrlKey) || event.defaultPrevented) return;
  event.preventDefault();
  overlay.value = overlay.value === 'palette' ? undefined : 'palette';
});

export function Overlays() {
  const close = () => (overlay.value = undefined);
  if (overlay.value === 'palette') return <Palette onClose={close} />;
  if (overlay.value !== 'shortcuts') return null;
  const palette = { title: 'Search and commands', group: 'General', keys: 'Ctrl K' };
  const shortcuts = [...commands.value, palette].filter(({ keys }) => keys !== undefined);
  return (
    <Dialog title="Keyboard shortcuts" onClose={close}>
      <div class="shortcuts">
        {[...Map.groupBy(shortcuts, ({ group }) => group)].map(([group, members]) => (
          <section key={group}>
            <h3 class="eyebrow">{group}</h3>
            {members.map(({ title, keys }) => (
              <div key={title} class="shortcut">
                <span class="spacer">{title}</span>
                <Keys keys={keys} />
              </div>
            ))}
          </section>
        ))}
      </div>
    </Dialog>
  );
}
