import { computed, signal } from '@preact/signals';

export type Query = Readonly<Record<string, string | number | undefined>>;

const address = signal(new URL(location.href));
addEventListener('popstate', () => (address.value = new URL(location.href)));

const pathname = computed(() => address.value.pathname);
/** The decoded segments of the path. The first names the view. */
export const path = computed(() => pathname.value.split('/').slice(1).map(decode));

/** A parameter of the address. A component that reads one is rendered again when the address changes. */
export function param(name: string): string | undefined {
  return address.value.searchParams.get(name) ?? undefined;
}

/** The address of a view. It keeps the moment and the chosen namespace, unless `query` has them. */
export function href(segments: readonly string[], query: Query = {}): string {
  const kept = { at: param('at'), namespace: param('namespace') };
  return `/${segments.map(encodeURIComponent).join('/')}${search(new URLSearchParams(), { ...kept, ...query })}`;
}

/** Browsers limit how often the address may be replaced. */
const replaceDelayMs = 100;
let pendingReplace: ReturnType<typeof setTimeout> | undefined;

function flushReplace(): void {
  clearTimeout(pendingReplace);
  pendingReplace = undefined;
  const { pathname, search } = address.peek();
  history.replaceState(null, '', pathname + search);
}

/** Plain `<a href>` elements do this too. */
export function navigate(to: string, { replace = false } = {}): void {
  if (!replace) {
    if (pendingReplace !== undefined) flushReplace();
    history.pushState(null, '', to);
  }
  address.value = new URL(to, location.href);
  if (replace) pendingReplace ??= setTimeout(flushReplace, replaceDelayMs);
}

/** Changes parameters without a new entry in the browser's history. `undefined` and `''` remove one. */
export function setParams(query: Query): void {
  const { pathname, searchParams } = address.peek();
  navigate(pathname + search(new URLSearchParams(searchParams), query), { replace: true });
}

addEventListener('click', (event) => {
  const link = (event.target as Element).closest?.('a');
  const isPlain = event.button === 0 && !(event.metaKey || event.ctrlKey || event.shiftKey || event.altKey);
  if (!link?.getAttribute('href')?.startsWith('/') || !isPlain || event.defaultPrevented || link.download) return;
  event.preventDefault();
  navigate(link.href);
});

function search(params: URLSearchParams, query: Query): string {
  for (const [name, value] of Object.entries(query)) {
    if (value === undefined || value === '') params.delete(name);
    else params.set(name, String(value));
  }
  return params.size > 0 ? `?${params}` : '';
}

function decode(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}
