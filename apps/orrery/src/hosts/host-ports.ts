/** Where each host's launcher serves the requests of its admin socket to the cluster's servers. */
export const hostApiPort = 6451;

/** Where the NATS servers of several hosts reach each other. */
export const natsRoutePort = 6452;
