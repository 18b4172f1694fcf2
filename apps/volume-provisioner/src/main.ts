import { runService } from '@orrery/service';
import { volumeProvisionerService } from './index.ts';

await runService(volumeProvisionerService);
