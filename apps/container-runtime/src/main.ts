import { runService } from '@orrery/service';
import { containerRuntimeService } from './index.ts';

await runService(containerRuntimeService);
