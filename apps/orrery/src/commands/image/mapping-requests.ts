import { askAdmin } from '../../channels/admin/admin-socket.driver.ts';
import { ifUnknown } from '../../channels/admin/verb-requests.ts';
import { responseTimeoutMs } from '../../channels/admin/wait-timeout.ts';
import type { MappingReport, MappingRequest } from '../../launcher/local-binaries.ts';

/** A change may wait for containers to terminate. */
const changeTimeoutMs = 120_000;

export function currentMappings(adminSocket: string): Promise<MappingReport> {
  return askAdmin(adminSocket, ['mappings', {}], responseTimeoutMs).catch(ifUnknown({ mappings: [] }));
}

/** Throws as `askAdmin` does. */
export function requestMappings(adminSocket: string, request: MappingRequest): Promise<MappingReport> {
  return askAdmin(adminSocket, ['mappings', request], changeTimeoutMs);
}
