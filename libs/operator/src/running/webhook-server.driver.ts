import type { IncomingMessage } from 'node:http';
import { createServer, type Server } from 'node:https';
import type { KeyPair } from '@orrery/certificates';
import { type Milliseconds, WorkLoop } from '@orrery/runtime';
import { goServerOptions } from '@orrery/runtime/http';
import { modernCiphers, type Startup } from '@orrery/service';
import { ports } from '../manifests/deployment-manifest.ts';
import type { Operator } from '../operator/operator.ts';
import { WebhookReviews } from '../webhooks/webhook-reviews.ts';
import type { ClusterConnection } from './leading-controllers.ts';
import { listening } from './listening.driver.ts';
import { WebhookCertificate } from './webhook-certificate.ts';

/** A conversion may be asked for a whole list. */
const reviewBytesMax = 64 * 1024 * 1024;
/** Short, for an operator whose role does not allow it to watch its `caBundle`s. */
const certificateInterval: Milliseconds = 60_000;
const retryDelay: Milliseconds = 3_000;

/** Serves the operator's webhooks over HTTPS until `startup` stops: at `url`, or else for its Service. */
export async function serveWebhooks(
  startup: Startup,
  operator: Operator,
  cluster: ClusterConnection,
  url: URL | undefined,
): Promise<void> {
  const address = url?.hostname.replace(/^\[|\]$/g, '');
  const shared = new WebhookCertificate(operator, cluster, address ?? `${operator.name}.${operator.namespace}.svc`);
  const { renew } = await serveReviews(startup, operator, cluster, {
    address,
    port: url ? Number(url.port || 443) : ports.webhooks,
    certificate: () => shared.ensure(),
  });
  const informers = shared.watch(renew);
  // Not awaited, for the same roles; it rejects only at the stop.
  await startup.run({ start: () => void informers.start().catch(() => undefined), stop: () => informers.stop() });
}

/** `endpoint.certificate` is called again and again, and renews it when that is due. `renew` has it called now. */
export async function serveReviews(
  startup: Startup,
  operator: Operator,
  cluster: ClusterConnection,
  endpoint: { readonly address: string | undefined; readonly port: number; certificate(): Promise<KeyPair> },
): Promise<{ readonly server: Server; renew(): void }> {
  const { logger, timers } = cluster.host;
  const reviews = new WebhookReviews(operator.webhooks, cluster.api, logger);
  const tls = async () => {
    const { certificate, key } = await endpoint.certificate();
    return { cert: certificate, key, ciphers: modernCiphers };
  };
  const server = createServer({ ...goServerOptions, ...(await tls()) }, async (request, response) => {
    try {
      const [path = ''] = (request.url ?? '').split('?');
      const answer = JSON.stringify(await reviews.answer(path, await reviewOf(request)));
      response.writeHead(200, { 'content-type': 'application/json' }).end(answer);
    } catch (error) {
      response.writeHead(400, { 'content-type': 'text/plain' }).end(`${String(error)}\n`);
    }
  });
  await startup.run(listening(server, endpoint.port, endpoint.address, 'webhookUrl', cluster.host.death));
  const attempt = async (): Promise<boolean> => {
    try {
      server.setSecureContext(await tls());
      return true;
    } catch (error) {
      logger.warn('certificate of the webhooks not looked after', { error });
      return false;
    }
  };
  const loop = new WorkLoop(
    attempt,
    { name: 'certificate', interval: certificateInterval, retryDelay },
    timers,
    logger,
  );
  await startup.run({ start: () => loop.startLater(), stop: () => loop.stop() });
  return { server, renew: () => loop.wake() };
}

async function reviewOf(request: IncomingMessage): Promise<unknown> {
  const parts: Buffer[] = [];
  let size = 0;
  for await (const part of request as AsyncIterable<Buffer>) {
    size += part.length;
    if (size > reviewBytesMax) throw new Error(`a review has ${reviewBytesMax} bytes at most`);
    parts.push(part);
  }
  return JSON.parse(Buffer.concat(parts).toString('utf8'));
}
