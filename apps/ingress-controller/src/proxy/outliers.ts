import { BoundedMap, type Host, type Milliseconds } from '@orrery/runtime';
import type { PortState } from '@orrery/service';
import type { Endpoint, Pool } from '../references/endpoint-pools.ts';

/** The endpoint that was probed longest ago is forgotten. */
const endpointsMax = 1024;
/** The result of a probe is shared for this long after its start. */
const probeInterval: Milliseconds = 2_000;

/** Ejects endpoints whose host is gone, long before Kubernetes marks them. Only those in doubt are probed, and only while there are requests. */
export class Outliers {
  private readonly probes = new BoundedMap<string, { readonly at: Milliseconds; readonly isLost: Promise<boolean> }>(
    endpointsMax,
  );
  private readonly ejected = new BoundedMap<string, true>(endpointsMax);

  constructor(
    private readonly host: Pick<Host, 'clock' | 'logger'>,
    private readonly probe: (host: string, port: number) => Promise<PortState>,
  ) {}

  /** Those that are not ejected; all of them where none would be left. */
  usable({ endpoints }: Pool): readonly Endpoint[] {
    if (this.ejected.size === 0) return endpoints;
    const usable: Endpoint[] = [];
    for (const endpoint of endpoints) {
      if (this.ejected.has(idOf(endpoint))) void this.check(endpoint);
      else usable.push(endpoint);
    }
    return usable.length > 0 ? usable : endpoints;
  }

  /** Ejects or readmits the endpoint. True where it is unreachable. */
  check(endpoint: Endpoint): Promise<boolean> {
    const [id, at] = [idOf(endpoint), this.host.clock.monotonic()];
    const last = this.probes.get(id);
    if (last && at - last.at < probeInterval) return last.isLost;
    const isLost = this.probe(endpoint.host, endpoint.port).then((state) => {
      if (state !== 'unreachable') this.ejected.delete(id);
      else if (!this.ejected.has(id)) {
        this.ejected.set(id, true);
        this.host.logger.info('ejected an unreachable endpoint', { ...endpoint });
      }
      return state === 'unreachable';
    });
    this.probes.set(id, { at, isLost });
    return isLost;
  }
}

function idOf({ host, port }: Endpoint): string {
  return `${host} ${port}`;
}
