import { Inject } from '@nestjs/common';
import { Deployment } from 'orrery/api';
import { Reconciler, type SyncContext } from 'orrery/controller';
import { Website } from './kind.ts';
import { WebsiteSettings } from './settings.ts';

// The name is stored in the cluster. If you change it, list the old one in `formerNames`.
@Reconciler({ name: 'website', for: Website, owns: [Deployment], prune: 'when-done', adopt: 'orphans' })
export class WebsiteReconciler {
  constructor(@Inject(WebsiteSettings) private readonly settings: WebsiteSettings) {}

  async sync({ metadata, spec }: Website, { apply, setStatus, setCondition }: SyncContext<Website>) {
    const labels = { 'example.org/website': metadata.name };
    const containers = [{ name: 'main', image: this.settings.imagePrefix + spec.image }];
    const template = { metadata: { labels }, spec: { containers } };
    const { status } = await apply(Deployment, {
      spec: { replicas: spec.replicas, selector: { matchLabels: labels }, template },
    });
    const ready = status.readyReplicas ?? 0;
    setStatus({ ready });
    setCondition('Ready', ready >= spec.replicas, 'PodsCounted', `${ready} of ${spec.replicas} pods are ready`);
  }
}
