import { runService, serviceFileOfFlags } from '@orrery/service';
import { configOfFlags, flags } from './cloud-flags.ts';
import { cloudControllerManagerService } from './index.ts';

await runService(cloudControllerManagerService, serviceFileOfFlags(flags, configOfFlags, { elects: false }));
