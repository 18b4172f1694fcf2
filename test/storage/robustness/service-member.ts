import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { credentials } from '@grpc/grpc-js';
import { etcdserverpb } from '@orrery/proto/etcd';
import type { Reaper } from '@orrery/runtime';
import type { ServiceFile } from '@orrery/service';
import type { StorageConfig } from '@orrery/storage';
import { channelOptions } from '../../resilience/storage/etcd-access.ts';

export interface ServiceMemberParts {
  readonly program: string;
  readonly file: ServiceFile<StorageConfig>;
  /** `host:port` of its etcd API. */
  readonly endpoint: string;
  readonly reaper: Reaper;
  /** It exited without `kill`. */
  onCrash(error: Error): void;
}

/** A process of the storage service, with clients of its etcd API. */
export class ServiceMember {
  readonly kv: InstanceType<typeof etcdserverpb.KVClient>;
  readonly cluster: InstanceType<typeof etcdserverpb.ClusterClient>;
  readonly maintenance: InstanceType<typeof etcdserverpb.MaintenanceClient>;
  private child: ChildProcess | undefined;
  private isClosed = false;

  constructor(private readonly parts: ServiceMemberParts) {
    const connection = [parts.endpoint, credentials.createInsecure(), channelOptions] as const;
    this.kv = new etcdserverpb.KVClient(...connection);
    this.cluster = new etcdserverpb.ClusterClient(...connection);
    this.maintenance = new etcdserverpb.MaintenanceClient(...connection);
  }

  get name(): string {
    return this.parts.file.instance;
  }

  get directory(): string {
    return this.parts.file.folder;
  }

  get endpoint(): string {
    return this.parts.endpoint;
  }

  /** Of all its processes so far. */
  get log(): string {
    return readFileSync(`${this.directory}.log`, 'utf8');
  }

  /** Does not wait until it serves. */
  start(settings: Partial<StorageConfig> = {}): void {
    if (this.isClosed) throw new Error(`${this.name} is closed`);
    const { program, file, reaper, onCrash } = this.parts;
    const path = `${this.directory}.json`;
    writeFileSync(path, JSON.stringify({ ...file, settings: { ...file.settings, ...settings } }));
    const log = openSync(`${this.directory}.log`, 'a');
    const env = { PATH: process.env.PATH, NODE_COMPILE_CACHE: join(dirname(program), '../compiled') };
    const child = spawn(process.execPath, [program, path], { stdio: ['ignore', log, log], env });
    closeSync(log);
    this.child = child;
    reaper.watch(child, child.pid);
    child.once('exit', (code, signal) => {
      reaper.watch(child, undefined);
      if (this.child !== child) return;
      this.child = undefined;
      onCrash(new Error(`${this.name} exited with ${signal ?? code}:\n${this.log.slice(-2_000)}`));
    });
  }

  /** Resolves when SIGKILL has terminated it. */
  async kill(): Promise<void> {
    const { child } = this;
    this.child = undefined;
    if (child?.kill('SIGKILL')) await once(child, 'exit');
  }

  async close(): Promise<void> {
    this.isClosed = true;
    await this.kill();
    for (const client of [this.kv, this.cluster, this.maintenance]) client.close();
  }
}
