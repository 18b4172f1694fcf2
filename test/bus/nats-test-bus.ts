import type { BusUser } from '@orrery/bus';
import { systemProcesses } from '@orrery/runtime';
import type { Bus } from '../../libs/bus/src/bus.ts';
import { NatsBus, type NatsBusOptions } from '../../libs/bus/src/nats/nats-bus.ts';
import { type NatsTestServer, natsTestServer } from '../../libs/nats-server/src/testing/nats-test-server.ts';

/** A real nats-server, with clients that run from their sources: the contract suites expect the errors' classes from there. */
export interface NatsTestBus extends NatsTestServer {
  connect(user: string, options?: Pick<NatsBusOptions, 'sharesConsumer'>): Promise<NatsBus>;
  /** Keeps a copy of all streams as they are on disk; the server has to be stopped. */
  saveStreams(): Promise<void>;
  /** Brings that copy back, as if nothing had reached the disk since; the server has to be stopped. */
  restoreStreams(): Promise<void>;
}

export async function natsTestBus(users: readonly BusUser[]): Promise<NatsTestBus> {
  const nats = await natsTestServer(users);
  const copy = async (from: string, to: string): Promise<void> => {
    await nats.host.disk.remove(to);
    await systemProcesses.run('cp', ['-a', `${nats.folder}/${from}`, `${nats.folder}/${to}`]);
  };
  return {
    ...nats,
    connect: (user, options) => NatsBus.connect({ ...nats.access(user), ...options }),
    saveStreams: () => copy('jetstream', 'saved'),
    restoreStreams: () => copy('saved', 'jetstream'),
  };
}

/** What JetStream answers to `$JS.API.STREAM.<call>.<stream>`, asked about the stream that is `log` now. */
export async function askAboutLog<Result = { readonly success?: boolean }>(
  bus: Bus,
  log: string,
  call: string,
  body?: object,
): Promise<Result> {
  const ask = async <Answer>(subject: string, request?: object): Promise<Answer> => {
    const answer = await bus.request(subject, Buffer.from(request ? JSON.stringify(request) : ''));
    return JSON.parse(Buffer.from(answer).toString()) as Answer;
  };
  const { streams } = await ask<{ streams: readonly string[] }>('$JS.API.STREAM.NAMES');
  const [stream] = streams.filter((name) => name.startsWith(`${log}-`) && !name.slice(log.length + 1).includes('-'));
  return ask(`$JS.API.STREAM.${call}.${stream}`, body);
}
