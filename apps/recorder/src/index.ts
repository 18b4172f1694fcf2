import { repliesTo } from '@orrery/bus';
import { type BuiltInService, serviceModule } from '@orrery/service';
import { defaultRecorderConfig, type RecorderConfig } from './recorder-config.ts';

export type { RecorderConfig } from './recorder-config.ts';

/** Records the registry log, and serves the cluster's past to administrators. */
export const recorderService: BuiltInService<RecorderConfig> = {
  name: 'recorder',
  hasRealTimers: true,
  follows: 'everything',
  rights: (subjects) => ({
    publish: [subjects.snapshot(), `${subjects.cluster}.status.apiserver.*`, repliesTo()],
    subscribe: [subjects.history()],
  }),
  settings: ({ recorder }) => recorder && { ...defaultRecorderConfig, ...recorder },
  module: serviceModule(async () => (await import('./recorder.module.ts')).RecorderModule),
  deployment: { isNumbered: true, isDurable: true, replicaLimit: { count: 1, reason: 'a cluster has one history' } },
  settingNames: { bytesMax: true, ageMaxMs: true },
};
