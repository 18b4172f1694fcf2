import { effect, signal } from '@preact/signals';

const systemDark = matchMedia('(prefers-color-scheme: dark)');
const systemTheme = () => (systemDark.matches ? 'dark' : 'light');
const chosen = () => (['light', 'dark'] as const).find((name) => name === localStorage.getItem('theme'));

/** The system's, until the user picks the other one. */
export const theme = signal(chosen() ?? systemTheme());
systemDark.addEventListener('change', () => (theme.value = chosen() ?? systemTheme()));
effect(() => {
  document.documentElement.dataset.theme = theme.value;
});

export function toggleTheme(): void {
  theme.value = theme.value === 'dark' ? 'light' : 'dark';
  if (theme.value === systemTheme()) localStorage.removeItem('theme');
  else localStorage.setItem('theme', theme.value);
}

/** A token such as `--accent` as `rgb(…)`, for a canvas. Read `theme` to draw again when it changes. */
export function colorOf(token: string): string {
  const probe = document.body.appendChild(document.createElement('span'));
  probe.style.color = `var(${token})`;
  const { color } = getComputedStyle(probe);
  probe.remove();
  return color;
}

/** The content security policy admits only `<style>` elements with this nonce: `EditorView.cspNonce.of(styleNonce)`. */
export const styleNonce = document.querySelector<HTMLElement>('link[nonce]')?.nonce ?? '';

// xterm has no option for a nonce. Markup cannot get here, so injected styles stay blocked.
const createElement = document.createElement.bind(document);
document.createElement = (name: string, options?: ElementCreationOptions) => {
  const element = createElement(name, options);
  if (name === 'style') element.nonce = styleNonce;
  return element;
};
