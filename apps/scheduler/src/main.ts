import { readKubeconfigFile } from '@orrery/client';
import { runService, serviceFileOfFlags } from '@orrery/service';
import { schedulerService } from './index.ts';

const file = serviceFileOfFlags({ config: 'FILE' }, (common, { config }) => {
  // A wrong kubeconfig is told in one line here, not as a crash of the service.
  readKubeconfigFile(common.kubeconfig);
  return { ...common, config };
});
await runService(schedulerService, file);
