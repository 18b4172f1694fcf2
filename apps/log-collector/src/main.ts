import { runService } from '@orrery/service';
import { logCollectorService } from './index.ts';

await runService(logCollectorService);
