import { runService } from '@orrery/service';
import { logCollectorService } from './index.ts';
import { keepHeapSmall } from './small-heap.driver.ts';

keepHeapSmall();
await runService(logCollectorService);
