import { type Bus, type BusService, groupSubject, type Message, type Subjects, withMembers } from '@orrery/bus';

/** A message on the bus. A reply has the subject of its request. */
export interface TappedMessage extends Message {
  readonly isReply?: boolean;
  /** The instance that sent the message or gets the reply, where that is known. */
  readonly user?: string;
}

/** The subjects on which services in processes of their own write to each other. */
function betweenServices(subjects: Subjects): string[] {
  return [...withMembers(subjects.apiOfAll()), subjects.kv(), `${subjects.kv()}.>`, `${subjects.cluster}.raft.>`];
}

/** The broker's user with which the launcher listens to other processes. Its password never leaves the launcher and the broker. */
export const busObserver: BusService = {
  name: 'observer',
  rights: (subjects) => ({ publish: [], subscribe: betweenServices(subjects) }),
};

/** Shows listeners the traffic of a cluster. It taps connections, because most requests within one process never reach a broker. */
export class BusTap {
  private readonly listeners = new Set<(message: TappedMessage) => void>();

  /** `connectObserver` is given where the services are in other processes: only the broker sees their messages. */
  constructor(
    private readonly subjects: Subjects,
    private readonly connectObserver?: () => Promise<Bus>,
  ) {}

  /** Calls `listener` with each message until the returned function is called. */
  async listen(listener: (message: TappedMessage) => void): Promise<() => Promise<void>> {
    const observer = await this.connectObserver?.();
    const observe = ({ subject, data }: Message): void => {
      const shared = groupSubject(subject);
      // Roll calls are empty.
      if (shared === subject || data.length > 0) listener({ subject: shared, data });
    };
    for (const subject of betweenServices(this.subjects)) await observer?.subscribe(subject, observe);
    this.listeners.add(listener);
    return async () => {
      this.listeners.delete(listener);
      await observer?.close();
    };
  }

  /** The same connection, seen by listeners. Without any, calls pass straight through. */
  tapped(bus: Bus, user: string): Bus {
    const { listeners } = this;
    const tell = (subject: string, data: Uint8Array, isReply = false): Uint8Array => {
      for (const listener of listeners) listener({ subject, data, isReply, user });
      return data;
    };
    async function* told(subject: string, chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
      for await (const chunk of chunks) yield tell(subject, chunk, true);
    }
    return {
      publish: (subject, data) => bus.publish(subject, tell(subject, data)),
      request: (subject, data, options) => {
        const reply = bus.request(subject, tell(subject, data), options);
        return listeners.size === 0 ? reply : reply.then((bytes) => tell(subject, bytes, true));
      },
      requestMany: (subject, data, options) => {
        const chunks = bus.requestMany(subject, tell(subject, data), options);
        return listeners.size === 0 ? chunks : told(subject, chunks);
      },
      subscribe: bus.subscribe.bind(bus),
      serve: bus.serve.bind(bus),
      serveMany: bus.serveMany.bind(bus),
      log: bus.log.bind(bus),
      streams: bus.streams,
      consumedPosition: () => bus.consumedPosition?.(),
      onReconnect: bus.onReconnect.bind(bus),
      flush: bus.flush.bind(bus),
      close: bus.close.bind(bus),
    };
  }
}
