import { randomUUID, timingSafeEqual } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { type EtcdOptions, hostAndPort } from './etcd-options.ts';
import { loanGranted, publishOffer, type StorageOffer, withdrawOffer } from './storage-offer.driver.ts';

const healthy = JSON.stringify({ health: 'true', reason: '' });
const healthResponse = [
  'HTTP/1.1 200 OK',
  'Content-Type: application/json',
  `Content-Length: ${healthy.length}`,
  'Connection: close',
  '',
  healthy,
].join('\r\n');

/**
 * Holds the port of an etcd that has no data yet, and runs no storage. It lends the data directory to one API server at a time. The first other
 * client ends that for good: storage starts in this process, and all connections are forwarded to it.
 */
export class EtcdStandby {
  private readonly server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => this.accept(socket));
  private readonly offer: StorageOffer;
  private isOffered = false;
  /** Nobody has opened the data directory, so it has no alarm or damage that a health check would have to report. */
  private isUnused = true;
  private loan: Socket | undefined;
  private storageAddress: Promise<string> | undefined;

  /** `startStorage` is called at most once. It calls `recall`, and resolves with the address at which storage listens. */
  constructor(
    { listen, data }: EtcdOptions,
    private readonly startStorage: () => Promise<string>,
  ) {
    this.offer = { processId: process.pid, listen, secret: `${randomUUID()}\r\n\r\n`, data };
  }

  /** Rejects when the port cannot be bound. */
  async start(): Promise<void> {
    // Without `exclusive`, Node would load its cluster module.
    await once(this.server.listen({ ...hostAndPort(this.offer.listen), exclusive: true }), 'listening');
    this.isOffered = publishOffer(this.offer);
    process.once('exit', () => this.withdraw());
  }

  /** Resolves when no API server has the data directory. None gets it afterwards. */
  async recall(): Promise<void> {
    this.withdraw();
    const { loan } = this;
    if (loan) await new Promise((resolve) => loan.end().once('close', resolve));
  }

  /** Accepts no more connections. */
  close(): void {
    this.server.close();
  }

  private withdraw(): void {
    if (this.isOffered) withdrawOffer(this.offer);
    this.isOffered = false;
  }

  private accept(socket: Socket): void {
    const drop = (): void => void socket.destroy();
    socket.on('error', drop).on('end', drop);
    socket.once('data', (first: Buffer) => {
      if (this.isSecret(first)) this.lend(socket);
      else if (this.isUnused && first.toString('latin1').startsWith('GET /health HTTP/1.')) socket.end(healthResponse);
      else void this.forward(socket.off('end', drop).pause(), first);
    });
  }

  private isSecret(bytes: Buffer): boolean {
    const secret = Buffer.from(this.offer.secret);
    return bytes.length === secret.length && timingSafeEqual(bytes, secret);
  }

  private lend(socket: Socket): void {
    if (this.loan || !this.isOffered) {
      socket.destroy();
      return;
    }
    this.isUnused = false;
    this.loan = socket.once('close', () => {
      this.loan = undefined;
    });
    socket.write(loanGranted);
  }

  private async forward(client: Socket, first: Buffer): Promise<void> {
    this.isUnused = false;
    this.storageAddress ??= this.startStorage();
    const address = hostAndPort(await this.storageAddress);
    if (client.destroyed) return;
    const storage = connect({ ...address, allowHalfOpen: true, noDelay: true });
    storage.on('error', () => client.destroy()).write(first);
    client.on('error', () => storage.destroy());
    client.pipe(storage).pipe(client);
  }
}
