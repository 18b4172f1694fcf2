import type { ChildProcess } from 'node:child_process';
import { type ClientHttp2Session, type ClientHttp2Stream, connect } from 'node:http2';
import { Duplex, type Readable, type Writable } from 'node:stream';
import { json } from 'node:stream/consumers';
import { linkSocket } from '../../channels/container-link/container-layout.ts';
import {
  decodeHeader,
  encodeHeader,
  errorHeader,
  type LinkRequest,
  requestHeader,
  sessionOptions,
  sessionWindowBytes,
} from '../../channels/container-link/link-requests.ts';
import { DockerError, spawnDocker, succeeded } from './docker-cli.driver.ts';
import { namingDockerDisk } from './engine-problems.ts';

/** The container could not do what was asked, or has gone. */
export class LinkError extends Error {
  override readonly name = 'LinkError';
}

/** The entrypoint may not listen yet. At the end of either input, socat exits at once. */
const bridge = ['socat', '-b262144', '-t0', 'STDIO', `UNIX-CONNECT:${linkSocket},retry=3000,interval=0.02`];

/** The host's end of one session with a container: see `LinkRequest`. It needs nothing of the engine but a `docker` command's input and output. */
export class Link {
  private constructor(private readonly session: ClientHttp2Session) {}

  /** With the entrypoint of a running container. Throws `DockerError`. */
  static to(container: string): Promise<Link> {
    return Link.over(['exec', '--interactive', container, ...bridge]);
  }

  /** With whatever this `docker` command runs. Throws `DockerError`. */
  static async over(args: readonly string[]): Promise<Link> {
    // Ctrl-C is for the command in the container, which needs the session to finish.
    const child = spawnDocker(args, 'pipe', { ignoresTerminal: true });
    const exited = succeeded(child).then(() => Promise.reject(new DockerError('the container has exited')));
    const session = sessionOn(child);
    await Promise.race([new Promise((resolve) => session.once('remoteSettings', resolve)), exited]);
    session.setLocalWindowSize(sessionWindowBytes);
    return new Link(session);
  }

  get isOpen(): boolean {
    return !this.session.closed && !this.session.destroyed;
  }

  /** The stream can be written at once. `accepted` rejects with `LinkError`. */
  open(request: LinkRequest): { stream: ClientHttp2Stream; accepted: Promise<void> } {
    if (!this.isOpen) throw connectionLost();
    const stream = this.session.request({ ':method': 'POST', ':path': '/', [requestHeader]: encodeHeader(request) });
    const accepted = new Promise<void>((resolve, reject) => {
      stream.on('error', () => stream.destroy()).once('close', () => reject(connectionLost()));
      stream.once('response', (headers) => {
        if (headers[':status'] === 200) return resolve();
        reject(new LinkError(`in the cluster's container: ${namingDockerDisk(decodeHeader(headers[errorHeader]))}`));
        stream.destroy();
      });
    });
    return { stream, accepted };
  }

  /** For a request without a body. Throws `LinkError`. */
  async response(request: LinkRequest): Promise<Readable> {
    const { stream, accepted } = this.open(request);
    stream.end();
    await accepted;
    return stream;
  }

  async ask<T>(request: LinkRequest): Promise<T> {
    return (await json(await this.response(request))) as T;
  }

  close(): void {
    this.session.destroy();
  }
}

export function connectionLost(): LinkError {
  return new LinkError("the cluster's container has stopped, or the connection to it was lost; orrery up starts it");
}

function sessionOn(child: ChildProcess): ClientHttp2Session {
  const [input, output] = [child.stdin as Writable, child.stdout as Readable];
  // @ts-expect-error Node also accepts a pair of its own streams, but its types list only web streams.
  const connection = Duplex.from({ readable: output, writable: input });
  const session = connect('http://container', { ...sessionOptions, createConnection: () => connection });
  const end = () => session.destroy();
  connection.on('error', end).once('end', end);
  return session.on('error', end).once('close', () => {
    input.destroy();
    output.destroy();
  });
}
