import { accessOptions, serverUrl } from '@orrery/client';
import { boundedRequest, HttpConnections } from '@orrery/runtime/http';
import type { ReviewServer } from '../remote-servers/review-post.ts';
import { shownUrl } from '../remote-servers/shown-url.ts';
import { connectionProblem } from '../webhooks/connection-problem.ts';
import type { AuditPost } from './audit-webhook.ts';

const socketsMax = 16;
const responseBytesMax = 16 * 1024 * 1024;
/** Of an answer that is no success, for the log. */
const answerCharactersMax = 1_024;

/** Posts to a webhook over connections that are kept. */
export class AuditHttpPost implements AuditPost {
  private readonly url: URL;
  private readonly connections = new HttpConnections({
    environment: process.env,
    keepAlive: true,
    maxSockets: socketsMax,
  });

  constructor(private readonly access: ReviewServer) {
    this.url = serverUrl(access);
  }

  close(): void {
    this.connections.close();
  }

  async send(body: Buffer, signal: AbortSignal): Promise<void> {
    const headers = {
      accept: 'application/json, */*',
      'content-type': 'application/json',
      'content-length': body.length,
    };
    try {
      const options = await accessOptions(this.access, headers, signal);
      const open = () => this.connections.request(this.url, { ...options, method: 'POST' });
      const { status, text } = await boundedRequest({ open, body, bytesMax: responseBytesMax });
      if (status < 200 || status >= 300)
        throw new Error(`the server answered ${status}: ${text.slice(0, answerCharactersMax).trim()}`);
    } catch (cause) {
      const problem = connectionProblem(signal.aborted ? signal.reason : cause);
      throw new Error(`Post ${JSON.stringify(shownUrl(this.url.href))}: ${problem}`, { cause });
    }
  }
}
