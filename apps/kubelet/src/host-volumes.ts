/** For code that only unmounts volumes, such as `orrery down`, and need not load the kubelet. */
export { HostVolumes } from './volumes/host-volumes.driver.ts';
