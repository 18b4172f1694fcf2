/** Single requests over HTTPS, for commands that need not load the bus and the informers. */
export { wholeAnswer } from './api/api-transport.ts';
export { HttpsTransport } from './api/https-transport.driver.ts';
export { readKubeconfigFile } from './api/kubeconfig-file.driver.ts';
export { openResponse } from './api/retries.ts';
