import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { etcdserverpb } from '@orrery/proto/etcd';
import { ProgramFailedError, type Server } from '../cluster/child-process.ts';
import { GrpcConnection } from './grpc-connection.ts';

const { RangeRequest, StatusRequest, StatusResponse } = etcdserverpb;
const startTimeoutMs = 120_000;
const pauseMs = 20;

const isRunning = ({ child }: Server): boolean => child.exitCode === null && child.signalCode === null;

/** Kills the processes and waits for their end. */
export async function killAll(servers: readonly Server[]): Promise<void> {
  await Promise.all(
    servers.filter(isRunning).map(async ({ child }) => {
      const exited = once(child, 'exit');
      child.kill('SIGKILL');
      await exited;
    }),
  );
}

/** The client port of the member that leads, once it answers a linearizable read. Kills the members if one exits or none leads. */
export async function leaderAmong(servers: readonly Server[], ports: readonly number[]): Promise<number> {
  const deadline = performance.now() + startTimeoutMs;
  while (servers.every(isRunning) && performance.now() < deadline) {
    for (const port of ports) if (await leadsAndServes(port)) return port;
    await sleep(pauseMs);
  }
  const exited = servers.find((server) => !isRunning(server))?.child;
  await killAll(servers);
  throw exited
    ? new ProgramFailedError(`${exited.spawnargs.join(' ')} exited with ${exited.exitCode ?? exited.signalCode}`)
    : new Error('the storage cluster has elected no leader');
}

async function leadsAndServes(port: number): Promise<boolean> {
  let connection: GrpcConnection | undefined;
  try {
    connection = await GrpcConnection.open(port);
    const answer = await connection.call('/etcdserverpb.Maintenance/Status', StatusRequest.encode({}).finish());
    const { header, leader } = StatusResponse.decode(answer);
    if (leader === '0' || leader !== header?.memberId) return false;
    const read = RangeRequest.fromPartial({ key: Buffer.from('/bench/first') });
    await connection.call('/etcdserverpb.KV/Range', RangeRequest.encode(read).finish());
    return true;
  } catch {
    // It does not listen yet, or nobody leads.
    return false;
  } finally {
    connection?.close();
  }
}
