import { runService, serviceFileOfFlags } from '@orrery/service';
import { configOfFlags, flags } from './config/flags.driver.ts';
import { controllerManagerService } from './index.ts';

await runService(controllerManagerService, serviceFileOfFlags(flags, configOfFlags));
