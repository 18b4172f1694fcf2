import { Deployment } from 'orrery/api';
import { Reconciler, type SyncContext } from 'orrery/controller';
import { Website } from './kind.ts';

@Reconciler({ for: Website, owns: [Deployment] })
export class WebsiteReconciler {
  async sync({ metadata, spec }: Website, { apply, setStatus, setCondition }: SyncContext<Website>) {
    const labels = { 'example.org/website': metadata.name };
    const template = { metadata: { labels }, spec: { containers: [{ name: 'main', image: spec.image }] } };
    const { status } = await apply(Deployment, {
      spec: { replicas: spec.replicas, selector: { matchLabels: labels }, template },
    });
    const ready = status.readyReplicas ?? 0;
    setStatus({ ready });
    setCondition('Ready', ready >= spec.replicas, 'PodsCounted', `${ready} of ${spec.replicas} pods are ready`);
  }
}
