import type { Flags } from '../command-line/command.ts';

export const reachFlags = {
  'bus-file': { value: 'FILE', about: 'reach services that run elsewhere, over the bus that this file names' },
} satisfies Flags;

export const seedFlags = {
  ...reachFlags,
  seed: { value: 'NUMBER', about: "decides all chances (default: the experiment's, or 1)" },
} satisfies Flags;

export const experimentFlags = {
  ...seedFlags,
  report: { value: 'FILE', about: 'write the report there, as HTML' },
} satisfies Flags;
