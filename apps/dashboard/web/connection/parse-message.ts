/** Keeps an integer that a number would round as raw JSON, so that an edit writes it back unchanged. */
export function parseMessage<T>(text: string): T {
  if (!/\d{16}/.test(text)) return JSON.parse(text);
  return JSON.parse(text, (_key, value, { source = '' }: { source?: string } = {}) =>
    /^-?\d{16,}$/.test(source) && String(value) !== source ? JSON.rawJSON(source) : value,
  );
}
