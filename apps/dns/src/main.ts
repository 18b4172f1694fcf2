import { runService, serviceFileOfFlags } from '@orrery/service';
import { configOfFlags, flags } from './dns-flags.ts';
import { dnsService } from './index.ts';

await runService(dnsService, serviceFileOfFlags(flags, configOfFlags, { elects: false }));
