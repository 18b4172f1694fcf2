import {
  apiVersionOf,
  chosenVersion,
  existsIn,
  KubernetesRelease,
  type ReleaseChoice,
  ResourceTable,
  RuntimeConfigError,
  servedRows,
} from '@orrery/api/objects';
import { UsageError } from '../cluster-plan/usage-error.ts';

/** What decides which APIs a cluster serves. */
export interface ApiOptions extends ReleaseChoice {
  readonly runtimeConfig?: readonly string[] | undefined;
}

/** Throws `UsageError`. */
export function servedTable(options: ApiOptions): ResourceTable {
  try {
    return new ResourceTable(servedRows(ResourceTable.builtIn(KubernetesRelease.of(options)), options.runtimeConfig));
  } catch (cause) {
    throw cause instanceof RuntimeConfigError ? new UsageError(cause.message, { cause }) : cause;
  }
}

/** Without the `runtimeConfig` entries for APIs that only other Kubernetes versions have. */
export function withoutAbsentApis<T extends ApiOptions>(options: T): T {
  const runtimeConfig = options.runtimeConfig?.filter((setting) => {
    const rows = ResourceTable.ofAnyVersion()
      .all()
      .filter((row) => apiVersionOf(row) === setting.split('=')[0]);
    return rows.length === 0 || rows.some((row) => existsIn(row, chosenVersion(options)));
  });
  return { ...options, runtimeConfig };
}
