export type { BrokerFaults } from './broker/broker-faults.ts';
export type { CopyReport, PeerCopy } from './broker/health/peer-copy.ts';
export { type HostPlacement, streamKeeper } from './broker/hosts/host-placement.ts';
export type { PeerCare } from './broker/hosts/peer-care.ts';
export { type FormerBroker, NatsBroker } from './broker/nats-broker.ts';
export type { BrokerCertificates } from './server/broker-certificates.ts';
export { hasRoutes } from './server/broker-probe.driver.ts';
export { NatsServer } from './server/nats-server.ts';
export {
  natsServerConfiguration,
  natsUsersConfiguration,
  usersInConfiguration,
} from './server/nats-server-configuration.ts';
export { PortTakenError } from './server/nats-server-errors.ts';
export { type SequenceRanges, unionOf } from './stream-files/sequence-ranges.ts';
