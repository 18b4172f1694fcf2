import { hostname } from 'node:os';
import { systemProcesses } from '@orrery/runtime';
import { runService, serviceFileOfFlags } from '@orrery/service';
import { kubeProxyService, proxyModeObstacle, removeServiceRules } from './index.ts';
import { configOfFlags, proxyFlags } from './kube-proxy-flags.ts';

/** The proxy as this process: with a configuration file, with upstream's flags, or only to remove rules. */
export async function runKubeProxy(): Promise<void> {
  if (process.argv.includes('--cleanup')) return removeServiceRules(systemProcesses);
  const file = serviceFileOfFlags(proxyFlags, ({ kubeconfig }, flags) => ({
    ...configOfFlags(flags, hostname()),
    kubeconfig,
  }));
  const obstacle = file && (await proxyModeObstacle(file.settings.mode, systemProcesses));
  if (!obstacle) return runService(kubeProxyService, file);
  process.stderr.write(`${obstacle}\n`);
  process.exitCode = 1;
}
