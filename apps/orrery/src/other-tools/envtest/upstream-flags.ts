import { UsageError } from '@orrery/cluster/basics';
import { apiFileFlags } from '../../options/up-flags.ts';

/** Flags of upstream's API server that take effect, and our own `--orrery-*`. */
export const apiServerFlags = [
  'anonymous-auth',
  'api-audiences',
  'audit-log-path',
  'audit-policy-file',
  'authorization-mode',
  'bind-address',
  'cert-dir',
  'client-ca-file',
  'disable-admission-plugins',
  'emulated-version',
  'enable-admission-plugins',
  'enable-bootstrap-token-auth',
  'etcd-cafile',
  'etcd-certfile',
  'etcd-keyfile',
  'etcd-servers',
  'feature-gates',
  'orrery-controllers',
  'orrery-start-time',
  'orrery-nodes',
  'orrery-preset',
  'runtime-config',
  'secure-port',
  'service-account-issuer',
  'service-account-key-file',
  'service-account-signing-key-file',
  'service-cluster-ip-range',
  'service-node-port-range',
  'tls-cert-file',
  'tls-private-key-file',
  ...apiFileFlags,
] as const;

/** Flags of etcd that take effect. */
export const etcdFlags = ['advertise-client-urls', 'data-dir', 'listen-client-urls', 'unsafe-no-fsync'] as const;

export type ApiServerFlags = UpstreamFlags<(typeof apiServerFlags)[number]>;

/** A command line as Go programs read it: `--name=value`, `--name value`, `--name` for true; any of them repeated. */
export class UpstreamFlags<Name extends string> {
  private readonly values = new Map<string, string[]>();

  /** Throws `UsageError`. */
  constructor(
    args: readonly string[],
    private readonly known: readonly Name[],
  ) {
    const words = args.filter((word) => word !== '');
    for (let word = words.shift(); word !== undefined; word = words.shift()) {
      const [, name, inline] = /^--?([^=]+)(?:=(.*))?$/s.exec(word) ?? [];
      if (name === undefined) throw new UsageError(`"${word}" is no flag`);
      const value = inline ?? (words[0]?.startsWith('-') ? undefined : words.shift()) ?? 'true';
      this.values.set(name, [...(this.values.get(name) ?? []), value]);
    }
  }

  /** The last value, unless it is empty. */
  text(name: Name): string | undefined {
    return this.values.get(name)?.at(-1) || undefined;
  }

  all(name: Name): string[] {
    return (this.values.get(name) ?? []).filter((value) => value !== '');
  }

  /** All values, each split at commas. */
  list(name: Name): string[] {
    return this.all(name).flatMap((value) => value.split(','));
  }

  /** Throws `UsageError`. */
  isOn(name: Name): boolean | undefined {
    const text = this.text(name);
    if (text === undefined) return undefined;
    if (!/^(true|false|[tf10])$/i.test(text)) throw new UsageError(`--${name} must be true or false, not "${text}"`);
    return /^[t1]/i.test(text);
  }

  /** Names of the given flags that take no effect. */
  unknown(): string[] {
    return [...this.values.keys()].filter((name) => !this.known.some((known) => known === name));
  }
}
