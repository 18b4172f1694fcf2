import { CLIENT } from '@orrery/operator/nest';
import { HOST } from '@orrery/service';
import { consumer, Numbers } from './numbers.mjs';

/** A few such events fill a page, so that a full disk is soon noticed. */
const eventBytes = 1_000;

/** Emits numbered events, and appends the number and sequence of each acknowledged one to its file `stored`. */
class Counter {
  constructor(client, host) {
    this.client = client;
    this.host = host;
  }

  onApplicationBootstrap() {
    void this.count();
  }

  onModuleDestroy() {
    this.isStopped = true;
  }

  async count() {
    const { disk, timers, logger } = this.host;
    const file = await disk.open('stored');
    for (let count = 1; !this.isStopped; count++) {
      const number = `${process.pid}-${count}`;
      await this.client.emitAsync('numbers.counted', { level: number.padEnd(eventBytes) }).then(
        (sequence) => file.append(Buffer.from(`${number} ${sequence}\n`)),
        (error) => logger.warn('emit failed', { number, error }),
      );
      await timers.sleep(100);
    }
  }
}
Reflect.defineMetadata('design:paramtypes', [CLIENT, HOST], Counter);

export default consumer('counter', { providers: [Counter], emits: [Numbers] });
