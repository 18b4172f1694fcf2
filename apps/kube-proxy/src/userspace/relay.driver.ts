import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { nodeProgram, type StreamedProcess } from '@orrery/runtime';
import type { NodePrograms } from '../node-programs/node-programs.ts';
import type { RelayOrder } from './relay-order.ts';

/** The relay process of a node. It is a process of its own because it has to live in the node's network. */
export class Relay {
  private readonly answers: AsyncIterator<string>;
  private readonly complaint: Promise<string>;

  private constructor(readonly child: StreamedProcess) {
    this.answers = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
    this.complaint = text(child.stderr).catch(String);
    child.stdin.on('error', () => child.kill());
  }

  static async start(programs: NodePrograms): Promise<Relay> {
    const { command, args } = nodeProgram(import.meta.url, 'relay-program');
    return new Relay(await programs.stream([command, ...args]));
  }

  /** The port of each order, by its id. One call at a time. */
  async order(orders: readonly RelayOrder[]): Promise<Map<string, number>> {
    if (orders.length === 0) return new Map();
    this.child.stdin.write(`${JSON.stringify(orders)}\n`);
    const { done, value } = await this.answers.next();
    if (done) throw new Error(`the relay process has ended: ${await this.complaint}`);
    const ports: number[] = JSON.parse(value);
    return new Map(orders.map(({ id }, index) => [id, ports[index] ?? 0]));
  }

  async stop(): Promise<void> {
    this.child.stdin.destroy();
    this.child.kill();
    await this.child.exited;
  }
}
