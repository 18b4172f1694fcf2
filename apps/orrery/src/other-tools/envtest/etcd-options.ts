import { resolve } from 'node:path';
import { UsageError } from '@orrery/cluster/basics';
import type { etcdFlags, UpstreamFlags } from './upstream-flags.ts';

/** Where and how envtest's etcd keeps its data. */
export interface EtcdData {
  /** An absolute path. */
  readonly folder: string;
  /** False: writes survive the death of a process, but not a power cut. */
  readonly syncs: boolean;
}

export interface EtcdOptions {
  readonly data: EtcdData;
  /** `HOST:PORT`. */
  readonly listen: string;
  /** Empty: the address that it listens on. */
  readonly advertised: readonly string[];
}

/** Throws `UsageError`. */
export function etcdOptions(flags: UpstreamFlags<(typeof etcdFlags)[number]>): EtcdOptions {
  const url = flags.text('listen-client-urls') ?? 'http://127.0.0.1:2379';
  const listen = addressOf(url);
  if (listen === undefined) throw new UsageError(`--listen-client-urls must be one http://HOST:PORT, not "${url}"`);
  const data = { folder: resolve(flags.text('data-dir') ?? 'default.etcd'), syncs: !flags.isOn('unsafe-no-fsync') };
  return { data, listen, advertised: flags.list('advertise-client-urls') };
}

/** The `HOST:PORT` of one URL without TLS. */
export function addressOf(url: string): string | undefined {
  return /^http:\/\/([^/,]+:\d+)\/?$/.exec(url)?.[1];
}

/** As Node's `listen` and `connect` take it. */
export function hostAndPort(address: string): { host: string; port: number } {
  const colon = address.lastIndexOf(':');
  return { host: address.slice(0, colon).replace(/^\[|\]$/g, ''), port: Number(address.slice(colon + 1)) };
}
