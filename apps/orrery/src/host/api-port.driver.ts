import { randomInt } from 'node:crypto';
import { listenError } from './port-probes.driver.ts';

/** Below the node ports, and below the ports of outgoing connections, which could take it before the API listens. */
const [portMin, portMax] = [11_000, 20_000];
const triesMax = 100;

/** The options of a cluster that runs beside others: the dashboard takes a free port, and metrics take none. */
export const withoutFixedPorts = { controllerManagerPort: 0, schedulerPort: 0, dashboardPort: 0 } as const;

/** A free port for the API: `former` where that is free, so that copies of the kubeconfig stay valid. */
export async function freeApiPort(former: number | undefined): Promise<number> {
  let port = former || randomInt(portMin, portMax);
  // After the last try the API server says why it cannot listen.
  for (let tries = 0; tries < triesMax && (await listenError(port, '127.0.0.1')); tries++)
    port = randomInt(portMin, portMax);
  return port;
}
