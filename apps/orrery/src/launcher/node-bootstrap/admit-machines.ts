import { releaseChoiceOf } from '@orrery/api/basics';
import { CertificateSigningRequest, isConflict, Node } from '@orrery/api/objects';
import { readSigningRequest } from '@orrery/certificates';
import { type ApiClient, CoalescedSync, clusterSource, createInformers, kindFactsOf } from '@orrery/client';
import { type ClusterSpec, fitToMode, shapeOf, withDefaults } from '@orrery/cluster';
import type { Logger } from '@orrery/runtime';
import type { ClusterNetwork, ServiceContext } from '@orrery/service';
import { inheritableLogs, type JoinableCluster, joinObjects, type NodeFacts } from './join-objects.ts';
import { joinLabel, servingRefusal, servingSigner } from './serving-approval.ts';

type AdmittingCluster = JoinableCluster & { readonly apiNames: readonly string[] };

/** The part of a cluster's specification that its joined hosts get. */
export function nodeFactsOf(spec: ClusterSpec, network: ClusterNetwork, logger: Logger): NodeFacts {
  const shape = shapeOf(fitToMode('join', spec).spec, logger);
  const { hostPaths, restartUnresponsive } = withDefaults({ ...spec, containers: 'runc' });
  const { proxyMode, without, kubeletConfiguration, tracing } = shape;
  return {
    network,
    proxyMode,
    without,
    ...releaseChoiceOf(shape),
    kubeletConfiguration,
    tracing,
    hostPaths,
    restartUnresponsive,
    logs: inheritableLogs(spec),
  };
}

/**
 * Publishes what `orrery join` needs, and decides on the serving certificates of its kubelets for as long as the launcher's process lives.
 * The result publishes again.
 */
export async function admitMachines(
  context: Omit<ServiceContext, 'instance'>,
  cluster: () => AdmittingCluster,
): Promise<() => void> {
  const source = clusterSource(context, 'system:admin');
  const { timers, logger } = context.host;
  const publishing = new CoalescedSync(() => publish(source.api, cluster()), timers, logger);
  await publish(source.api, cluster());
  const informers = createInformers({ ...source, sharesObjects: true });
  const requests = informers.for(CertificateSigningRequest);
  const decideAll = async (): Promise<void> => {
    for (const request of requests.lister.list().filter(isOpen)) await decide(source.api, request, cluster());
  };
  const sync = new CoalescedSync(decideAll, timers, logger);
  requests.onChange(() => sync.request());
  await informers.start();
  return () => publishing.request();
}

async function publish(api: ApiClient, cluster: JoinableCluster): Promise<void> {
  for (const [type, key, content] of joinObjects(cluster)) {
    const body = {
      apiVersion: [type.group, type.version].filter(Boolean).join('/'),
      kind: kindFactsOf(type)?.kind,
      metadata: { name: key.name },
      ...content,
    };
    await api.patch(type, key, { type: 'apply', body, force: true }, { fieldManager: 'orrery' });
  }
}

function isOpen({ metadata, spec, status }: CertificateSigningRequest): boolean {
  return spec.signerName === servingSigner && metadata.labels?.[joinLabel] !== undefined && !status.conditions?.length;
}

async function decide(
  api: ApiClient,
  request: CertificateSigningRequest,
  { facts, apiNames }: AdmittingCluster,
): Promise<void> {
  const taken = { network: facts.network, apiNames, nodes: (await api.list(Node)).items };
  const refusal = await readSigningRequest(request.spec.request).then(
    (asked) => servingRefusal(request.spec, asked, taken),
    () => 'the request cannot be read',
  );
  const condition = {
    type: refusal ? 'Denied' : 'Approved',
    status: 'True',
    reason: 'NodeAddressesChecked',
    message: refusal,
  };
  // Each server decides, and the first one's decision counts.
  await api
    .updateSubresource(CertificateSigningRequest, { ...request, status: { conditions: [condition] } }, 'approval')
    .catch((error: unknown) => isConflict(error) || Promise.reject(error));
}
