import { runService } from '@orrery/service';
import { dashboardService } from './index.ts';

await runService(dashboardService);
