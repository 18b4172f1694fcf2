/** Where each host's launcher serves the requests of its admin socket to the cluster's servers. */
export const hostApiPort = 6451;

/** Where the NATS servers of several hosts reach each other. */
export const natsRoutePort = 6452;

/** On loopback, for the seconds in which a single server moves its event streams into a NATS cluster. */
export const natsStandInPort = 6454;
