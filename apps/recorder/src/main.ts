import { runService } from '@orrery/service';
import { recorderService } from './index.ts';

await runService(recorderService);
