import { createHash } from 'node:crypto';
import {
  Server,
  ServerCredentials,
  type ServerUnaryCall,
  type ServiceError,
  type sendUnaryData,
  status,
} from '@grpc/grpc-js';
import { kmsv2 } from '@orrery/proto/etcd';
import { errorMessage } from '@orrery/runtime';

type Call<Request, Answer> = (call: ServerUnaryCall<Request, Answer>, done: sendUnaryData<Answer>) => void;

/** A KMS v2 plugin for tests, on a socket of its own. Its keys are made of their ids, so that another one with the same ids can go on. */
export class PluginOfTest {
  /** The key that encrypts. */
  keyId = 'key-1';
  healthz = 'ok';
  version = 'v2';
  /** With it all calls fail. */
  outage: string | undefined;
  readonly calls = { status: 0, encrypt: 0, decrypt: 0 };
  private server: Server | undefined;

  /** `address`: as gRPC has it, `unix:/tmp/x/kms.sock`. */
  constructor(private readonly address: string) {}

  async start(): Promise<void> {
    const server = new Server();
    server.addService(kmsv2.KeyManagementServiceService, {
      status: this.answering('status', () => ({ version: this.version, healthz: this.healthz, keyId: this.keyId })),
      encrypt: this.answering('encrypt', ({ plaintext }: kmsv2.EncryptRequest) => ({
        ciphertext: masked(plaintext, this.keyId),
        keyId: this.keyId,
        annotations: { 'local-kek.plugin.example': Buffer.from(this.keyId) },
      })),
      decrypt: this.answering('decrypt', ({ ciphertext, keyId, annotations }: kmsv2.DecryptRequest) => {
        if (Buffer.from(annotations['local-kek.plugin.example'] ?? []).toString() !== keyId)
          throw new Error('no such key');
        return { plaintext: masked(ciphertext, keyId) };
      }),
    });
    await new Promise<void>((resolve, reject) => {
      server.bindAsync(this.address, ServerCredentials.createInsecure(), (error) =>
        error ? reject(error) : resolve(),
      );
    });
    this.server = server;
  }

  stop(): void {
    this.server?.forceShutdown();
    this.server = undefined;
  }

  private answering<Request, Answer>(
    name: keyof PluginOfTest['calls'],
    answer: (request: Request) => Answer,
  ): Call<Request, Answer> {
    return ({ request }, done) => {
      this.calls[name] += 1;
      try {
        if (this.outage !== undefined) throw new Error(this.outage);
        done(null, answer(request));
      } catch (error) {
        const details = errorMessage(error);
        done({ code: status.UNAVAILABLE, details } as ServiceError);
      }
    };
  }
}

/** Undoes itself. */
export function masked(bytes: Uint8Array, keyId: string): Uint8Array {
  const mask = createHash('sha256').update(keyId).digest();
  return bytes.map((byte, index) => byte ^ (mask[index % mask.length] ?? 0));
}
