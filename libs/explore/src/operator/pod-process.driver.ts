import { once } from 'node:events';
import { constants } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from 'node:tls';
import { errorMessage, familyOf, isRunnable, killFamily, type Milliseconds } from '@orrery/runtime';
import type { SupervisedContainer, SupervisedProcess } from '@orrery/service';
import { inheritedEnv } from './inherited-env.ts';
import type { Launch } from './operator-home.driver.ts';
import type { OperatorLife } from './operator-life.ts';
import { OperatorOutput } from './operator-output.ts';
import type { OperatorPod } from './operator-pod.ts';

const pollInterval: Milliseconds = 25;

/** One life of the operator in its pod, with all that it forks. */
export class PodProcess implements OperatorLife {
  readonly output = new OperatorOutput();
  failure: string | undefined;
  pending: string | undefined = 'has not got a running pod';
  isKilled = false;
  private process: SupervisedProcess | undefined;
  private family: number[] | undefined;
  private ended: Promise<void> | undefined;
  private readonly over = new AbortController();

  static start(pod: OperatorPod, launch: Launch, log: (text: string) => void): PodProcess {
    const life = new PodProcess(pod, launch);
    life.ended = life
      .run(log)
      .catch((error: unknown) => `cannot be run: ${errorMessage(error)}`)
      .then((failure) => life.end(failure));
    return life;
  }

  private constructor(
    private readonly pod: OperatorPod,
    private readonly launch: Launch,
  ) {}

  get pids(): readonly number[] {
    if (!this.family?.length) this.family = familyOf(this.launch.directory);
    return this.family;
  }

  get isComputing(): boolean {
    return this.pids.some(isRunnable);
  }

  async kill(): Promise<void> {
    if (!this.over.signal.aborted) {
      this.isKilled = true;
      this.over.abort();
      this.process?.kill();
      killFamily(this.launch.directory);
    }
    await this.ended;
  }

  private async run(log: (text: string) => void): Promise<string> {
    const container = await this.pod.container(this.over.signal);
    const { rotations } = this.pod;
    this.process = await container.spawn(envOf(container, this.launch), (text) => {
      log(text);
      this.output.add(text);
    });
    if (this.isKilled) this.process.kill();
    void this.awaitWebhooks(container);
    const status = await this.process.exited;
    // It is no crash if its pod was replaced, or if it exits in order to restart with its new certificate.
    this.isKilled ||= container.stopped.aborted || (status === 0 && this.pod.rotations > rotations);
    const [signal] = Object.entries(constants.signals).find(([, number]) => number === status - 128) ?? [];
    return signal ? `is terminated by ${signal}` : `exits with status ${status}`;
  }

  private end(failure: string): void {
    this.over.abort();
    killFamily(this.launch.directory);
    if (!this.isKilled) this.failure = failure;
  }

  /** In place of its readiness probe: an operator that makes its own certificate may look idle long before it serves. */
  private async awaitWebhooks(container: SupervisedContainer): Promise<void> {
    const { signal } = this.over;
    for (const port of this.pod.deployed.webhookPorts) {
      this.pending = `has not served its webhooks on port ${port}`;
      while (!signal.aborted && !(await isListening(container, port, signal))) await sleep(pollInterval);
    }
    this.pending = undefined;
  }
}

function envOf(container: SupervisedContainer, { env }: Launch): Record<string, string> {
  return { ...inheritedEnv(env), ...container.env, ...(env.PATH && { PATH: env.PATH }) };
}

/** Completes a TLS handshake, because servers log a bare connection as an error. It sends no data, so any certificate will do. */
async function isListening(container: SupervisedContainer, port: number, signal: AbortSignal): Promise<boolean> {
  const socket = await container.connect(port, signal).catch(() => undefined);
  if (socket === undefined) return false;
  const secured = connect({ socket, rejectUnauthorized: false }).on('error', () => socket.destroy());
  await once(secured, 'secureConnect', { signal }).then(
    () => secured.end().resume(),
    () => secured.destroy(),
  );
  return true;
}
