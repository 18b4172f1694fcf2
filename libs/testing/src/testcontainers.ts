/** A door of its own, because only this one needs the package `testcontainers`. */
export type { RemoteChaos, RemoteClock, RemoteFault } from './real-cluster/remote-control.ts';
export { OrreryContainer } from './testcontainers/orrery-container.driver.ts';
export { StartedOrreryContainer } from './testcontainers/started-orrery-container.driver.ts';
