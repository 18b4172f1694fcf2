import { runService } from '@orrery/service';
import { loadBalancerService } from './index.ts';

await runService(loadBalancerService);
