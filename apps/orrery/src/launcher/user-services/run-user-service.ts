import { textOf } from '@orrery/cluster/user-files';
import { runService } from '@orrery/service';
import { importUserServices } from './import-user-services.driver.ts';

/** The process of a `--service` with `--processes`. `serviceFile` is the configuration that the launcher wrote. */
export async function runUserService(module: string, serviceFile: string): Promise<void> {
  for (const service of await importUserServices([module])) await runService(service, JSON.parse(textOf(serviceFile)));
}
