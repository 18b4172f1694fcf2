import { runService } from '@orrery/service';
import { ingressControllerService } from './index.ts';

await runService(ingressControllerService);
