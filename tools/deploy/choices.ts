import { parseArgs } from 'node:util';
import type { Choices } from './components.ts';

/** The flags of `npm run deployment` as they are typed; a folder keeps those of its last run. */
export type Flags = Readonly<Record<keyof Choices, string>>;

export const usage =
  'usage: npm run deployment -- FOLDER [--topology dev|ha] [--nodes N] [--namespace NAME] [--server URL]';
export const defaultFlags: Flags = {
  topology: 'dev',
  nodes: '1',
  namespace: 'orrery',
  server: 'https://127.0.0.1:16443',
};

/** The files of all nodes, and their rights on the bus, must each fit the annotation that `kubectl apply` keeps of a Secret. */
const nodesMax = 20;

export function parseCommand(args: string[]): { readonly folder: string; readonly flags: Partial<Flags> } {
  const text = { type: 'string' } as const;
  const options = { topology: text, nodes: text, namespace: text, server: text };
  const {
    positionals: [folder, ...more],
    values,
  } = parseArgs({ args, options, allowPositionals: true });
  if (!folder || more.length > 0) throw new Error('name one folder');
  return { folder, flags: values };
}

/** Throws an error that names the wrong flag. */
export function choicesOf({ topology, nodes, namespace, server }: Flags): Choices {
  if (topology !== 'dev' && topology !== 'ha') throw new Error(`--topology is dev or ha, not "${topology}"`);
  if (!/^\d+$/.test(nodes) || Number(nodes) > nodesMax) throw new Error(`--nodes is 0 to ${nodesMax}, not "${nodes}"`);
  if (!/^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/.test(namespace))
    throw new Error(`--namespace takes up to 63 lower-case letters, digits and inner hyphens, not "${namespace}"`);
  const url = URL.parse(server);
  if (url?.protocol !== 'https:') throw new Error(`--server is a URL like ${defaultFlags.server}, not "${server}"`);
  return { topology, nodes: Number(nodes), namespace, server: url };
}
