import { runService } from '@orrery/service';
import { metricsServerService } from './index.ts';

await runService(metricsServerService);
