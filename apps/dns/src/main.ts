import { runService } from '@orrery/service';
import { dnsService } from './index.ts';

await runService(dnsService);
