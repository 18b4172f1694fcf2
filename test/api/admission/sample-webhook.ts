import { setTimeout as delay } from 'node:timers/promises';
import type { TestCluster } from '@orrery/testing';
import { succeeded } from '../../support/test-namespace.ts';
import { patchAnswer, type ReceivedReview, type WebhookAnswer, WebhookServer } from '../../support/webhook-server.ts';
import { convertHostPort } from '../extensions/host-port.ts';

const namespace = 'hooks';
const service = 'reviewer';
const allowed: WebhookAnswer = { allowed: true };
const denied = (status: object): WebhookAnswer => ({ allowed: false, status });

/** Longer than a timeout of one second, and much shorter than one of ten. */
const slowMs = 2_000;

type Answering = (received: ReceivedReview) => WebhookAnswer | Promise<WebhookAnswer>;

const answers: Readonly<Record<string, Answering>> = {
  '/veto': () => ({ allowed: false }),
  '/slow': () => delay(slowMs, allowed),
  '/stamp': () => patchAnswer({ op: 'add', path: '/metadata/labels', value: { stamped: 'today' } }),
  '/review/pod': admitPod,
  '/review/console': admitAttachment,
  '/review/config': (received) => admitData('ConfigMap', received),
  '/review/invoice': (received) => admitData('invoice', received),
  '/review/schema': ({ review: { request } }) =>
    request.object.metadata.labels?.review === 'failed' ? denied({ message: 'this CRD failed its review' }) : allowed,
  '/advance-order': advanceOrder,
  '/inject': mutatePod,
  '/addresses': convertHostPort,
};

/**
 * Admission and conversion webhooks on an HTTPS server in the test's process. The API server reaches it through an ExternalName Service,
 * because endpoints cannot be on loopback.
 */
export class SampleWebhook {
  private constructor(private readonly server: WebhookServer) {}

  static async start(cluster: TestCluster): Promise<SampleWebhook> {
    const server = await WebhookServer.start([`${service}.${namespace}.svc`]);
    for (const [path, answering] of Object.entries(answers)) server.on(path, answering);
    await succeeded(cluster.raw.post('/api/v1/namespaces', { metadata: { name: namespace } }));
    await succeeded(
      cluster.raw.post(`/api/v1/namespaces/${namespace}/services`, {
        metadata: { name: service },
        spec: { type: 'ExternalName', externalName: 'localhost' },
      }),
    );
    return new SampleWebhook(server);
  }

  /** Of the webhook at `path`. */
  clientConfig(path: string): { service: object; caBundle?: string } {
    const { port, caBundle } = this.server;
    return { service: { namespace, name: service, path, port }, caBundle };
  }

  /** Of one that cannot be called: nobody has signed its certificate. */
  failingClientConfig(path: string): { service: object } {
    return { service: this.clientConfig(path).service };
  }

  stop(): Promise<void> {
    return this.server.stop();
  }
}

async function admitPod({ review: { request } }: ReceivedReview): Promise<WebhookAnswer> {
  const { metadata, spec } = request.object;
  const label = metadata.labels?.review;
  if (label === 'pending') return new Promise(() => undefined);
  const reasons = [
    ...(label === 'failed' ? ['this pod failed its review;'] : []),
    ...spec.containers
      .filter(({ name }: { name: string }) => name.includes('miner'))
      .map(() => 'mining is banned here;'),
  ];
  return reasons.length === 0 ? allowed : denied({ message: reasons.join(' ') });
}

function admitAttachment({ review: { request } }: ReceivedReview): WebhookAnswer {
  const { name, resource, subResource, object } = request;
  const isOurs = name === 'vault' && object.stdin === true && object.container === 'console';
  if (!isOurs || resource.resource !== 'pods' || subResource !== 'attach') return allowed;
  return denied({ message: 'the vault accepts no input' });
}

/** Gives a reason and no message: clients have to see that too. */
function admitData(kind: string, { review: { request } }: ReceivedReview): WebhookAnswer {
  const deletes = request.operation === 'DELETE';
  const value = (deletes ? request.oldObject : request.object).data?.review;
  if (!deletes && value === 'failed') return denied({ reason: `this ${kind} failed its review` });
  if (deletes && value === 'hold') {
    return denied({ reason: `this ${kind} is on legal hold` });
  }
  return allowed;
}

function advanceOrder({ review: { request } }: ReceivedReview): WebhookAnswer {
  const { data = {} } = request.object;
  const add = (key: string): WebhookAnswer => patchAnswer({ op: 'add', path: `/data/${key}`, value: 'yes' });
  if (data.packed === 'yes') return add('shipped');
  if (data.ordered === 'yes') return add('packed');
  return allowed;
}

function mutatePod({ review: { request } }: ReceivedReview): WebhookAnswer {
  if (request.object.metadata.name !== 'ledger') return allowed;
  const container = { image: 'registry.test/migrate:3', name: 'migrate', resources: {} };
  return patchAnswer({ op: 'add', path: '/spec/initContainers', value: [container] });
}
