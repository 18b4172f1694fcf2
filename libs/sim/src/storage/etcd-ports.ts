import { GrpcError, MemoryGrpcServer, type MemoryStream, type ServeGrpc } from '@orrery/grpc';
import type { Milliseconds, Random, Timer, Timers } from '@orrery/runtime';
import { checkList } from '../checker/list-check.ts';
import { askEtcd, type EtcdCall } from './ask-etcd.ts';
import { NO_ANSWER, type StorageAccess } from './storage-client.ts';

/** How long a request waits for a message to arrive with. */
const ARRIVAL_MS_MAX = 400;
/** Few messages make a member apply a write, and clients alone list too seldom to meet one. */
const MESSAGES_PER_LIST = 23;

interface Port {
  readonly server: MemoryGrpcServer;
  /** Of the member's process: they stop while it is paused, and end with it. */
  readonly timers: Timers;
  readonly death: AbortSignal | undefined;
  /** Requests that are under way. */
  readonly arriving: Set<() => void>;
}

/**
 * The etcd APIs of the simulated members. Virtual time finishes all promise work between two events, whereas a real process reads several sockets
 * in one turn. So a request arrives together with the member's next message from the bus, and their promise work interleaves.
 */
export class EtcdPorts {
  private readonly ports = new Map<string, Port>();
  private messages = 0;

  constructor(
    private readonly time: Timers,
    private readonly report: (error: unknown) => void,
  ) {}

  /** For each start of a member. */
  open(member: string, { timers, death }: { timers: Timers; death?: AbortSignal | undefined }): ServeGrpc {
    const server = new MemoryGrpcServer();
    this.ports.set(member, { server, timers, death, arriving: new Set() });
    return server.serve;
  }

  /** Those of running members. */
  get servers(): MemoryGrpcServer[] {
    return [...this.ports.values()].flatMap(({ server, death }) => (server.isServing && !death?.aborted ? server : []));
  }

  /** To be called just before the machine gets a message. */
  beforeMessage(machine: string): void {
    const port = this.ports.get(machine);
    if (port === undefined) return;
    for (const arrive of port.arriving) port.timers.soon(arrive);
    if (++this.messages % MESSAGES_PER_LIST > 0) return;
    port.timers.soon(() => void checkList(port.server, machine).catch(this.report));
  }

  /** etcd's API has no request ids, so its client must not repeat a write. `onSend` is given each id, which stays with the client. */
  access(random: Random, onSend: (requestId: string) => void): StorageAccess {
    return {
      ask: (operation, { member = this.anyMember(random), timeoutMs, requestId = '' }) => {
        const port = this.ports.get(member);
        if (port === undefined) return Promise.resolve(NO_ANSWER);
        onSend(requestId);
        const asked = askEtcd(operation, callAt(port, random.next() * ARRIVAL_MS_MAX)).then(
          (answer) => ({ ...answer, member }),
          (error: unknown) => (error instanceof GrpcError ? NO_ANSWER : Promise.reject(error)),
        );
        return this.within(timeoutMs, asked, NO_ANSWER);
      },
    };
  }

  private anyMember(random: Random): string {
    return [...this.ports.keys()][random.integer(this.ports.size)] ?? '';
  }

  private within<T>(timeoutMs: Milliseconds, work: Promise<T>, otherwise: T): Promise<T> {
    return new Promise((resolve, reject) => {
      const timer = this.time.after(timeoutMs, () => resolve(otherwise));
      work.then(resolve, reject).finally(() => timer.cancel());
    });
  }
}

function callAt({ server, timers, arriving }: Port, latestMs: Milliseconds): EtcdCall {
  return (method, request) =>
    new Promise((resolve, reject) => {
      const arrive = (): void => {
        if (!arriving.delete(arrive)) return;
        latest.cancel();
        if (!method.requestStream) return void server.call(method, request).then(resolve, reject);
        if (!server.isServing) return;
        const stream: MemoryStream<typeof request> = server.open(method, (response) => {
          resolve(response);
          stream.close();
        });
        stream.ended.catch(reject);
        stream.send(request);
      };
      const latest: Timer = timers.after(latestMs, arrive);
      arriving.add(arrive);
    });
}
