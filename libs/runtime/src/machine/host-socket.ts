import { rootlessHost } from './rootless.ts';

/** Holds the path of `containerHostSocket`. */
export const containerHostVariable = 'ORRERY_HOST_SOCKET';

/** In a container that a user's host has started for its cluster: where that host takes requests. */
export function containerHostSocket(): string | undefined {
  return process.env[containerHostVariable] || undefined;
}

/** Where the host around a cluster takes `CONNECT` requests for its loopback; `undefined` where the cluster has the host's own network. */
export function hostLoopbackSocket(): string | undefined {
  return rootlessHost()?.socket ?? containerHostSocket();
}
