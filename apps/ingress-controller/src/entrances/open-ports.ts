import { keyText } from '@orrery/api/objects';
import type { IngressConfig } from '../ingress-config.ts';
import { type ProxyContext, ProxyPort } from '../proxy/proxy-port.driver.ts';
import type { Entrance } from './entrance.ts';

/** The machine's ports behind entrances. A port and its connections stay as long as a listener needs it. */
export class OpenPorts {
  private readonly ports = new Map<string, ProxyPort>();

  constructor(
    /** Without an address nothing listens, and each port stands for itself. */
    private readonly place: Pick<IngressConfig, 'bindAddress' | 'ports'>,
    private readonly context: ProxyContext,
  ) {}

  /** Answers each entrance's ports on the machine, by its listeners' ports. */
  async keep(entrances: readonly Entrance[]): Promise<Map<Entrance, Map<number, number>>> {
    const { bindAddress, ports: range } = this.place;
    const unused = new Set(this.ports.keys());
    const bound = new Map(entrances.map((entrance) => [entrance, new Map<number, number>()]));
    for (const [entrance, boundPorts] of bound) {
      for (const [port, listeners] of Map.groupBy(entrance.listeners, (listener) => listener.port)) {
        if (bindAddress === undefined) {
          boundPorts.set(port, port);
          continue;
        }
        const scheme = listeners[0]?.certificates ? 'https' : 'http';
        const id = `${keyText(entrance.key)} ${scheme} ${port}`;
        const proxy = this.ports.get(id) ?? new ProxyPort({ scheme, port }, this.context);
        proxy.route(listeners);
        if (!unused.delete(id)) await proxy.listen(bindAddress, range);
        this.ports.set(id, proxy);
        boundPorts.set(port, proxy.boundPort);
      }
    }
    this.close(unused);
    return bound;
  }

  stop(): void {
    this.close(this.ports.keys());
    this.context.connections.close();
  }

  private close(ids: Iterable<string>): void {
    for (const id of ids) {
      this.ports.get(id)?.close();
      this.ports.delete(id);
    }
  }
}
