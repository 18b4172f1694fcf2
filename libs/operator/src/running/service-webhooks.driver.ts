import type { AddressInfo } from 'node:net';
import { CustomResourceDefinition } from '@orrery/api/objects';
import { CertificateAuthority, type KeyPair } from '@orrery/certificates';
import { resourceName } from '@orrery/client';
import { holdTime, SystemClock } from '@orrery/runtime';
import type { Startup } from '@orrery/service';
import { configurationsOf, definitionOf, webhookEntries } from '../manifests/webhook-manifests.ts';
import type { Operator } from '../operator/operator.ts';
import type { ClusterConnection } from './leading-controllers.ts';
import type { SharedWebhooks } from './shared-webhooks.ts';
import { serveReviews } from './webhook-server.driver.ts';

/** For a service on the bus, which has no manifests: serves its webhooks, by default on a free port with a CA of this run, and registers them and its kinds. */
export async function serveOwnWebhooks(
  startup: Startup,
  operator: Operator,
  cluster: ClusterConnection,
  address: string,
  shared?: SharedWebhooks,
): Promise<void> {
  const { api, host } = cluster;
  // TLS checks certificates against the real time.
  const authority = shared
    ? CertificateAuthority.load(shared.authority, new SystemClock())
    : await holdTime(host.timers, CertificateAuthority.create(operator.name, new SystemClock()));
  const name = shared?.host ?? address;
  let pair: KeyPair | undefined;
  const certificate = async () => {
    pair = await holdTime(host.timers, authority.ensure(pair, { commonName: 'webhooks', names: [name] }));
    return pair;
  };
  const { server } = await holdTime(
    host.timers,
    serveReviews(startup, operator, cluster, { address, port: shared?.port ?? 0, certificate }),
  );
  const url = `https://${name}:${(server.address() as AddressInfo).port}`;
  const caBundle = btoa(authority.keyPair.certificate);
  // Before the kinds, so that no object of theirs escapes admission.
  for (const configuration of configurationsOf(operator)) {
    const body = { webhooks: webhookEntries(operator, configuration, url, caBundle) };
    await api.patch(configuration.type, { namespace: '', name: operator.name }, { type: 'apply', body, force: true });
  }
  for (const kind of operator.kinds) {
    const body = definitionOf(kind, operator, url, caBundle);
    await api.patch(
      CustomResourceDefinition,
      { namespace: '', name: resourceName(kind) },
      { type: 'apply', body, force: true },
    );
  }
}
