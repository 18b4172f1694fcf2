import { runKubeProxy } from './run-kube-proxy.driver.ts';

await runKubeProxy();
