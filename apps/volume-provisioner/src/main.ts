import { runService } from '@orrery/service';
import { volumeProvisionerService } from './index.ts';
import { provisionerFileOfFlags } from './volume-provisioner-flags.driver.ts';

await runService(volumeProvisionerService, provisionerFileOfFlags());
