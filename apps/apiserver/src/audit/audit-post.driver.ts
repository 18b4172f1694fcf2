import { accessOptions, serverUrl } from '@orrery/client';
import { HttpConnections } from '@orrery/runtime/http';
import type { ReviewServer } from '../remote-servers/review-post.ts';
import { shownUrl } from '../remote-servers/shown-url.ts';
import { connectionProblem } from '../webhooks/connection-problem.ts';
import type { AuditPost } from './audit-webhook.ts';

const socketsMax = 16;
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
      await new Promise<void>((resolve, reject) => {
        const request = this.connections.request(this.url, { ...options, method: 'POST' });
        request.on('error', reject);
        request.on('response', (response) => {
          let text = '';
          response.setEncoding('utf8');
          response.on('data', (piece: string) => {
            if (text.length < answerCharactersMax) text += piece;
          });
          response.on('error', reject);
          response.on('end', () => {
            const { statusCode = 0 } = response;
            if (statusCode >= 200 && statusCode < 300) resolve();
            else reject(new Error(`the server answered ${statusCode}: ${text.slice(0, answerCharactersMax).trim()}`));
          });
        });
        request.end(body);
      });
    } catch (cause) {
      const problem = connectionProblem(signal.aborted ? signal.reason : cause);
      throw new Error(`Post ${JSON.stringify(shownUrl(this.url.href))}: ${problem}`, { cause });
    }
  }
}
