import { randomUUID } from 'node:crypto';
import { isIPv4 } from 'node:net';
import { hostname, tmpdir } from 'node:os';
import { parseArgs } from 'node:util';
import { readKubeconfigFile } from '@orrery/client';
import { errorMessage } from '@orrery/runtime';
import type { ServiceFile } from './service-file.ts';

/** What every service has that works on another cluster. */
export interface OutsideSettings {
  readonly kubeconfig: string;
  readonly leaderElect: boolean;
}

/**
 * Reads this process's arguments as upstream's flags: `--kubeconfig`, `--leader-elect`, and `own`, each with a word for its value.
 * `undefined` where the arguments are a configuration file or only `--set`. Wrong flags, an unreadable kubeconfig, and what `settingsOf` throws, end the process with status 2.
 * A service without leader election (`elects: false`) rejects `--leader-elect`.
 */
export function serviceFileOfFlags<Flag extends string, Settings>(
  own: Readonly<Record<Flag, string>>,
  settingsOf: (common: OutsideSettings, flags: Partial<Record<Flag, string>>) => Settings,
  { elects = true } = {},
): ServiceFile<Settings> | undefined {
  const args = process.argv.slice(2).map((word) => (word === '--leader-elect' ? `${word}=true` : word));
  if (!args.some((word) => word.startsWith('-') && !/^--set(=|$)/.test(word))) return undefined;
  if (!args[0]?.startsWith('-')) return undefined;
  const election = elects ? { 'leader-elect': 'true|false' } : {};
  const flags = Object.entries({ kubeconfig: 'FILE', ...election, ...own, set: 'FIELD=VALUE' });
  const usage = `flags:\n${flags.map(([name, value]) => `  --${name}=${value}\n`).join('')}`;
  if (args.includes('--help') || args.includes('-h')) {
    process.stdout.write(usage);
    process.exit(0);
  }
  try {
    const options = Object.fromEntries(flags.map(([name]) => [name, { type: 'string' as const }]));
    // `runService` reads `--set`.
    const rest = args.filter((word, index) => !/^--set(=|$)/.test(word) && args[index - 1] !== '--set');
    const { kubeconfig, 'leader-elect': elect = 'true', ...others } = parseArgs({ args: rest, options }).values;
    if (kubeconfig === undefined) throw new Error('--kubeconfig is missing');
    if (elect !== 'true' && elect !== 'false') throw new Error(`--leader-elect is true or false, not "${elect}"`);
    readKubeconfigFile(kubeconfig);
    const settings = settingsOf({ kubeconfig, leaderElect: elect === 'true' }, others as Partial<Record<Flag, string>>);
    // The name holds the Lease, so two processes on one machine must not share it.
    return { cluster: 'outside', instance: `${hostname()}_${randomUUID()}`, folder: tmpdir(), settings };
  } catch (error) {
    process.stderr.write(`${errorMessage(error)}\n${usage}`);
    process.exit(2);
  }
}

/** The value of a flag that has no default. Throws where it is missing. */
export function requiredFlag<Flag extends string>(flags: Partial<Record<Flag, string>>, name: NoInfer<Flag>): string {
  const value = flags[name];
  if (!value) throw new Error(`--${name} is missing`);
  return value;
}

/** The flags of a service that listens on free ports and publishes them in an EndpointSlice. */
export const addressFlags = { 'advertise-address': 'IPV4', 'bind-address': 'IPV4' };

/** `--bind-address` defaults to `--advertise-address`, which is required. Throws an error that names the wrong flag. */
export function addressesOfFlags(flags: Partial<typeof addressFlags>): {
  advertiseAddress: string;
  bindAddress: string;
} {
  const advertiseAddress = ipv4Flag(flags, 'advertise-address');
  const bindAddress = flags['bind-address'] === undefined ? advertiseAddress : ipv4Flag(flags, 'bind-address');
  return { advertiseAddress, bindAddress };
}

/** The value of a required flag that is an IPv4 address. Throws an error that names the flag. */
export function ipv4Flag<Flag extends string>(flags: Partial<Record<Flag, string>>, name: NoInfer<Flag>): string {
  const value = requiredFlag(flags, name);
  if (!isIPv4(value)) throw new Error(`--${name} is an IPv4 address, not "${value}"`);
  return value;
}
