import { runService, serviceFileOfFlags } from '@orrery/service';
import { ingressControllerService } from './index.ts';
import { configOfFlags, flags } from './ingress-flags.ts';

await runService(ingressControllerService, serviceFileOfFlags(flags, configOfFlags, { elects: false }));
