import { ExternalBroker } from '@orrery/cluster';
import { natsAccessOf, parseNatsUrl } from '@orrery/cluster/basics';
import type { Host } from '@orrery/runtime';
import type { UpOptions } from '../../options/up-options.ts';
import { occupyAccount } from '../external-nats/cluster-account.driver.ts';

/** The broker of `--nats-url`, checked and claimed. Throws `NatsSetupError`. */
export async function natsChoice(
  root: string,
  { natsUrl, storageReplicas, takesOver }: UpOptions & { readonly takesOver: boolean },
  host: Host,
): Promise<{ externalBroker?: ExternalBroker; warnings: string[] }> {
  if (natsUrl === undefined) return { warnings: [] };
  const use = { natsUrl, isReplicated: storageReplicas > 1, takesOver };
  const { account, warnings } = await occupyAccount(root, use, host);
  const externalBroker = new ExternalBroker(natsAccessOf(parseNatsUrl(natsUrl)), account);
  return { externalBroker, warnings: warnings.map((warning) => `NATS: ${warning}`) };
}
