import type { Predecessor, ProcessRecords } from '@orrery/cluster';
import { type SharedProcessFile, sharedProcessName } from '@orrery/cluster/basics';
import { usersInConfiguration } from '@orrery/nats-server';
import type { Disk } from '@orrery/runtime';
import type { ServiceFile } from '@orrery/service';
import { readRecord } from '../../data-directory/record-file.driver.ts';
import type { LauncherProcess } from '../become-launcher.driver.ts';
import { tellParent } from '../launcher-messages.ts';

/** The cluster that runs cannot be upgraded. Nothing of it was stopped. */
export class UpgradeError extends Error {
  override readonly name = 'UpgradeError';
}

type BusAccess = NonNullable<ServiceFile<unknown>['bus']>;

/** Ends the launcher that runs. Services in its process end with it; others are the predecessor. Containers run on in either case. */
export async function replaceLauncher(
  { disk, parts: { records, layout } }: LauncherProcess,
  processes: boolean,
): Promise<Predecessor | undefined> {
  tellParent({ step: 'stopping the old launcher' });
  if (processes) return takeOver(disk, records, readRecord(layout.root).server !== undefined);
  await records.earlierUnits();
  await records.end('launcher', 'SIGTERM');
  await records.endLeftovers();
  await records.note('launcher', process.pid);
  return undefined;
}

/**
 * Ends the launcher of a cluster whose services are processes, and its NATS servers, which do not outlive it. The services run on, and connect again as
 * soon as a broker listens where theirs did. `disk` is the data folder. `isServer`: the cluster has had several. Throws `UpgradeError`.
 */
async function takeOver(disk: Disk, records: ProcessRecords, isServer: boolean): Promise<Predecessor> {
  const units = await records.earlierUnits();
  const brokers = units.filter((unit) => /^nats(-\d+)?$/.test(unit));
  const sharing = await sharingUnits(disk, records);
  const others = ['launcher', 'reaper', sharedProcessName, ...brokers];
  const services = [...units.filter((unit) => !others.includes(unit)), ...sharing];
  const accesses = await Promise.all(
    services.map(async (unit) => JSON.parse(await textOf(disk, `run/${unit}.json`)).bus as BusAccess),
  );
  const isExternal = accesses.some(({ auth }) => auth !== undefined);
  const users = isExternal
    ? []
    : usersInConfiguration(
        await textOf(
          disk,
          brokers.includes('nats') || isServer ? 'nats/nats-server.conf' : 'nats/nats-1/nats-server.conf',
        ),
      );
  const brokerPorts = portsOf(accesses.find(({ tls }) => tls !== undefined));

  // First, or it would kill the services with their launcher. The new launcher's reaper adopts them.
  await records.end('reaper', 'SIGKILL');
  // Killed, because a launcher that is asked to end stops every service.
  await records.end('launcher', 'SIGKILL');
  await records.inherit();
  await records.note('launcher', process.pid);
  await Promise.all(brokers.map((unit) => records.end(unit, 'SIGTERM')));

  const running = new Set(services);
  const recordOf = (unit: string) => (sharing.includes(unit) ? sharedProcessName : unit);
  // One signal for each process, since a second would cut its shutdown short.
  const endings = new Map<string, Promise<void>>();
  const end = async (unit: string): Promise<void> => {
    const record = recordOf(unit);
    if (running.has(unit) && !endings.has(record)) endings.set(record, records.end(record, 'SIGTERM'));
    await endings.get(record);
    running.delete(unit);
  };
  return {
    brokerPorts,
    users,
    onReplaced: (upgraded) => tellParent({ upgraded }),
    end,
    processOf: (unit) => (running.has(unit) ? records.processOf(recordOf(unit)) : undefined),
    endAll: async () => {
      await Promise.all([...running].map(end));
    },
  };
}

/** The instances in the process of `--node-processes shared`, where one runs. */
async function sharingUnits(disk: Disk, records: ProcessRecords): Promise<readonly string[]> {
  if (records.processOf(sharedProcessName) === undefined) return [];
  const { units }: SharedProcessFile = JSON.parse(await textOf(disk, `run/${sharedProcessName}.json`));
  return units;
}

function portsOf(access: BusAccess | undefined): number[] {
  return (access?.servers ?? []).map((server) => Number(server.slice(server.lastIndexOf(':') + 1)));
}

async function textOf(disk: Disk, file: string): Promise<string> {
  const content = await disk.readFile(file);
  if (content) return Buffer.from(content).toString('utf8');
  throw new UpgradeError(`${file} is missing from the data directory, so the running services cannot be taken over`);
}
