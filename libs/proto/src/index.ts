export { encodeMessage } from './encode-message.ts';
export * as apiv1 from './generated/orrery/api/v1/api.ts';
export * as controlv1 from './generated/orrery/control/v1/control.ts';
export * as raftv1 from './generated/orrery/raft/v1/raft.ts';
export * as catchupv1 from './generated/orrery/registry/v1/catch_up.ts';
export * as registryv1 from './generated/orrery/registry/v1/event.ts';
export * as statusv1 from './generated/orrery/status/v1/status.ts';
export * as storagev1 from './generated/orrery/storage/v1/storage.ts';
