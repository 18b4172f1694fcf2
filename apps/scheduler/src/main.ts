import { runService, serviceFileOfFlags } from '@orrery/service';
import { schedulerService } from './index.ts';

const file = serviceFileOfFlags({ config: 'FILE' }, (common, { config }) => ({ ...common, config }));
await runService(schedulerService, file);
