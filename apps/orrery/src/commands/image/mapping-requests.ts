import type { LocalPodsListing } from '@orrery/cluster';
import type { ImageMapping } from '@orrery/service';
import { AdminError, askAdmin } from '../../channels/admin/admin-socket.driver.ts';
import { responseTimeoutMs } from '../../channels/admin/wait-timeout.ts';
import type { RunChoice } from '../../data-directory/run-choice-file.driver.ts';

/** Without either field it changes nothing. */
export interface MappingRequest {
  readonly map?: RunChoice;
  readonly unmap?: string;
}

export interface ReportedMapping extends Omit<ImageMapping, 'env'>, Pick<LocalPodsListing, 'containers'> {
  /** Names only: the values may be credentials. */
  readonly env: readonly string[];
  /** Why the binary cannot be started now. */
  readonly problem?: string | undefined;
}

export interface MappingReport extends Pick<LocalPodsListing, 'mode' | 'reason'> {
  readonly mappings: readonly ReportedMapping[];
}

/** A change may wait for containers to terminate. */
const changeTimeoutMs = 120_000;

/** `undefined` from a launcher without this route: a joined node's, or an earlier release's. */
export function currentMappings(adminSocket: string): Promise<MappingReport | undefined> {
  return askAdmin<MappingReport>(adminSocket, pathOf({}), responseTimeoutMs).catch((error: unknown) => {
    if (error instanceof AdminError) return undefined;
    throw error;
  });
}

/** Throws as `askAdmin` does. */
export async function requestMappings(adminSocket: string, request: MappingRequest): Promise<MappingReport> {
  // Such a launcher would quote the request, with its environment, in the error.
  if ((await currentMappings(adminSocket)) === undefined)
    throw new AdminError('this launcher cannot run local binaries: it is a joined node, or needs orrery upgrade');
  return askAdmin(adminSocket, pathOf(request), changeTimeoutMs);
}

function pathOf(request: MappingRequest): string {
  return `/mappings/${encodeURIComponent(JSON.stringify(request))}`;
}
