import { runService, serviceFileOfFlags } from '@orrery/service';
import { type SchedulerConfig, type SchedulerSettings, schedulerService } from './index.ts';

const file = serviceFileOfFlags({ config: 'FILE' }, (common, { config }) => ({ ...common, config }));
await runService<SchedulerSettings, SchedulerConfig>(schedulerService, file);
