import type { ClientRequest, IncomingHttpHeaders, IncomingMessage } from 'node:http';

export interface BoundedRequest {
  /** Begins the request, with the signal that cancels it. Called again if a kept connection turns out to be closed. */
  open(): ClientRequest;
  readonly body?: Uint8Array | string | undefined;
  /** Of the response's body. */
  readonly bytesMax: number;
}

export interface BoundedResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

/** One request and its whole response, whatever the status. Run it in `withDeadline`. */
export async function boundedRequest({ open, body, bytesMax }: BoundedRequest): Promise<BoundedResponse> {
  const response = await sendRequest(open, body);
  return { status: response.statusCode ?? 0, headers: response.headers, text: await readBody(response, bytesMax) };
}

/** Resolves with the response's head. The caller reads or destroys its body. */
export function sendRequest(open: () => ClientRequest, body?: Uint8Array | string): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const request = open();
    let isSettled = false;
    request.once('response', (response) => {
      isSettled = true;
      resolve(response);
    });
    request.on('error', (error) => {
      if (isSettled) return;
      isSettled = true;
      if (wasClosedBefore(request, error)) resolve(sendRequest(open, body));
      else reject(error);
    });
    request.end(body);
  });
}

/** `readBytes` as text. */
export async function readBody(body: AsyncIterable<Uint8Array>, bytesMax: number): Promise<string> {
  return (await readBytes(body, bytesMax)).toString('utf8');
}

/** A whole body. Throws as soon as it is longer than `bytesMax`: other servers must not fill the memory. */
export async function readBytes(body: AsyncIterable<Uint8Array>, bytesMax: number): Promise<Buffer> {
  const pieces: Uint8Array[] = [];
  let size = 0;
  for await (const piece of body) {
    size += piece.length;
    if (size > bytesMax) throw new Error(`the answer is larger than ${bytesMax} bytes`);
    pieces.push(piece);
  }
  return Buffer.concat(pieces, size);
}

/** The server closed a kept connection while the request was on its way: another connection may work. */
function wasClosedBefore({ reusedSocket }: ClientRequest, error: NodeJS.ErrnoException): boolean {
  return reusedSocket && (error.code === 'ECONNRESET' || error.code === 'EPIPE');
}
