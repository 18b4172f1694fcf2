import type { ApiClient } from '@orrery/client';
import type { Cri } from '@orrery/cri';
import type { Host } from '@orrery/runtime';
import type { Startup } from '@orrery/service';
import { imageSpec } from '../cri/cri-values.ts';
import type { ObjectSource } from '../environment/object-source.ts';
import type { PodEvents } from '../events/pod-events.ts';
import { ImageAccess } from '../images/image-access.ts';
import { ImageCollector } from '../images/image-collector.ts';
import { ImagePuller } from '../images/image-puller.ts';
import { PullRecords } from '../images/pull-records.ts';
import type { KubeletConfig } from '../kubelet-config.ts';
import { readUpkeepPolicy } from './upkeep-policy.ts';

export interface UpkeepParts {
  readonly config: Pick<KubeletConfig, 'configuration' | 'machine'>;
  readonly host: Host;
  readonly api: ApiClient;
  readonly cri: Cri;
  readonly events: PodEvents;
  readonly objects: ObjectSource;
  readonly startup: Startup;
}

/** Brings images to the node and takes them away. On a real machine it also keeps images and logs from filling the disk. */
export async function startUpkeep({
  config,
  host,
  api,
  cri,
  events,
  objects,
  startup,
}: UpkeepParts): Promise<{ puller: ImagePuller; collector: ImageCollector }> {
  const policy = readUpkeepPolicy(config.configuration);
  const { credentialProviders: named } = policy;
  const providers =
    named &&
    (await (
      await import('../images/credential-providers.driver.ts')
    ).loadCredentialProviders(named.file, named.binFolder, host, api));
  const find = async (image: string) => (await cri.imageStatus({ image: imageSpec(image), verbose: false })).image;
  const records = new PullRecords(host.disk, find);
  const access = new ImageAccess(objects, events, records, policy.verification, providers);
  const collector = new ImageCollector(cri, host.clock, policy.images, (id) => records.forget(id));
  if (!config.machine) {
    const { diskRounds } = await import('./disk-rounds.driver.ts');
    for (const part of diskRounds(cri, collector, policy, host)) await startup.run(part);
  }
  return { puller: new ImagePuller(cri, host.clock, events, policy.pullsAtOnceMax, access), collector };
}
