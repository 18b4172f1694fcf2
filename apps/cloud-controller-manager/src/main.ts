import { runService } from '@orrery/service';
import { cloudControllerManagerService } from './index.ts';

await runService(cloudControllerManagerService);
