import type { Flags } from '../../command-line/command.ts';

/** With any of these, `orrery logs` searches the log collectors instead of reading the services' files. */
export const searchFlags = {
  pods: { about: "the logs of all pods, deleted ones included, instead of the services'" },
  namespace: { short: 'n', value: 'NAMESPACE', about: 'only pods in this namespace' },
  selector: { short: 'l', value: 'SELECTOR', about: 'only pods with these labels, as in app=web' },
  pod: { value: 'NAME', about: 'only this pod, or those whose names start with NAME-' },
  container: { short: 'c', value: 'NAME', about: 'only containers of this name' },
  node: { value: 'NODE', about: 'only what this node has collected' },
  search: { short: 's', value: 'TEXT', about: 'only lines of pods and services with this text, in any case' },
  regex: { value: 'PATTERN', about: 'only lines that match this RE2 regular expression' },
  since: {
    value: 'WHEN',
    about: 'only lines from a duration ago (10m), a time of day in UTC (14:05) or an RFC 3339 time on',
  },
  until: { value: 'WHEN', about: 'only lines up to then' },
} satisfies Flags;

export function isSearch(values: Readonly<Record<string, unknown>>): boolean {
  return Object.keys(searchFlags).some((name) => values[name] !== undefined && values[name] !== false);
}
