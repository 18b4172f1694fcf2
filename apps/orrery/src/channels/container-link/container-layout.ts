/** Where the cluster's volume is mounted. It is the working directory, and the home of named clusters. */
export const volumePath = '/var/lib/orrery';
/** The API's port in the container, whichever it has on the host. */
export const containerApiPort = 6443;
/** Where the entrypoint takes sessions from the host. */
export const linkSocket = '/run/orrery/link.sock';
/** Where the cluster's processes reach the host's relay. */
export const relaySocket = '/run/orrery/host.sock';
/** Set for the launcher of a container that was started without the driver, whose clients come through published ports. */
export const byHandVariable = 'ORRERY_CONTAINER_BY_HAND';
/** Printed by the entrypoint, and by nothing else. */
export const readyLine = 'Orrery is ready';

/** The data directory of the cluster with this name in the container. */
export function containerRoot(name: string | undefined): string {
  return `${volumePath}/${name ?? '.orrery'}`;
}
