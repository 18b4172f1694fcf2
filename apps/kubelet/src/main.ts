import { runService } from '@orrery/service';
import { kubeletService } from './index.ts';

await runService(kubeletService);
