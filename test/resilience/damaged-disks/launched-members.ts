import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { clusterLayout, type UnitStatus } from '@orrery/cluster';
import { freePort } from '@orrery/testing';
import { askAdmin } from '../../../apps/orrery/src/channels/admin/admin-socket.driver.ts';
import { eventually } from '../../support/eventually.ts';
import { CommandLineCluster, podServices, withoutAddOns } from '../../support/orrery-command.ts';
import { MemberClient } from './member-client.ts';

export const members = ['storage-1', 'storage-2', 'storage-3'];

/** So small that a few hundred writes leave several segments and two snapshots. */
const log = {
  segmentBytesMax: 64 * 1024,
  allocateBytes: 16 * 1024,
  snapshotAfterBytes: 192 * 1024,
  keptEntriesMax: 50,
};

/** The three storage members of `orrery up --processes`. Orders go to the launcher's socket, as those of the CLI do, which saves a process for each. */
export class LaunchedMembers {
  readonly commandLine = new CommandLineCluster();
  private readonly layout = clusterLayout(this.commandLine.data);
  private readonly clients = new Map<string, MemberClient>();

  async up(): Promise<void> {
    const flags = [
      '--processes',
      '--restart-unresponsive=off',
      '--containers=simulated',
      '--storage-replicas=3',
      `--owner=${process.pid}`,
    ];
    await this.commandLine.up(...flags, ...withoutAddOns(...podServices));
    await this.stop('apiserver-1');
    for (const member of members) {
      // No flag sets the sizes of the log. A member reads this file at each start.
      const path = this.layout.serviceFile(member);
      const file = JSON.parse(readFileSync(path, 'utf8'));
      const listen = `127.0.0.1:${await freePort()}`;
      writeFileSync(path, JSON.stringify({ ...file, settings: { ...file.settings, log, etcd: { listen } } }));
      this.clients.set(member, new MemberClient(listen));
    }
    await Promise.all(members.map((member) => this.stop(member).then(() => this.start(member))));
  }

  async remove(): Promise<void> {
    for (const client of this.clients.values()) client.close();
    await this.commandLine.remove();
  }

  client(member: string): MemberClient {
    const client = this.clients.get(member);
    if (client === undefined) throw new Error(`there is no member ${member}`);
    return client;
  }

  directoryOf(member: string): string {
    return this.layout.service(member);
  }

  logOf(member: string): string {
    return readFileSync(this.layout.logFile(member), 'utf8');
  }

  /** What `orrery status` shows. */
  async status(member: string): Promise<UnitStatus> {
    const units = await askAdmin(this.layout.adminSocket, ['status']);
    return units.find(({ instance }) => instance === member) as UnitStatus;
  }

  async start(unit: string): Promise<void> {
    await askAdmin(this.layout.adminSocket, ['start', unit]);
  }

  async stop(unit: string): Promise<void> {
    await askAdmin(this.layout.adminSocket, ['stop', unit]);
  }

  /** SIGKILL without a restart: the process is frozen until the launcher wants it stopped, so it never handles that SIGTERM. */
  async kill(member: string, processId: number): Promise<void> {
    process.kill(processId, 'SIGSTOP');
    const state = () => readFileSync(join('/proc', `${processId}`, 'status'), 'utf8');
    await eventually(`${member} is frozen`, async () => /^State:\s+T/m.test(state()));
    const stopped = this.stop(member);
    await eventually(`${member} has a pending signal`, async () => /^ShdPnd:\s+0*[1-9a-f]/m.test(state()));
    process.kill(processId, 'SIGKILL');
    await stopped;
  }
}
