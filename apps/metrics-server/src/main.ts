import { runService, serviceFileOfFlags } from '@orrery/service';
import { metricsServerService } from './index.ts';
import { configOfFlags, flags } from './metrics-server-flags.driver.ts';

await runService(metricsServerService, serviceFileOfFlags(flags, configOfFlags, { elects: false }));
