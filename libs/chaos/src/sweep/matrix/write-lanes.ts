import type { ApiClient } from '@orrery/client';
import type { ProbeAnswer } from '../../description/result.ts';
import { failing } from '../../probes/question.ts';
import { writesQuestion } from '../../probes/writes-question.ts';

/** With so many writes pending, a further attempt fails at once. */
const lanesMax = 64;
/** Further losses of one cell are not listed. */
const lossesMax = 10;

interface Lane {
  question: ReturnType<typeof writesQuestion>;
  isBusy: boolean;
  /** It has been written since the last `confirm`. */
  isUsed: boolean;
}

/** Lets attempts of the `writes` probe overlap: each takes a ConfigMap that no other attempt is writing. */
export class WriteLanes {
  private readonly lanes: Lane[] = [];
  private readonly losses: string[] = [];

  constructor(
    private readonly api: ApiClient,
    private readonly namespace: string,
  ) {}

  async ask(): Promise<ProbeAnswer> {
    const lane = this.lanes.find(({ isBusy }) => !isBusy) ?? this.addLane();
    if (!lane) return failing(`${lanesMax} writes are pending`);
    lane.isUsed = true;
    return this.write(lane);
  }

  /** Reads back the lanes that were used since the last call: most are needed only during a fault. Rejects if one cannot be read. */
  async confirm(): Promise<void> {
    const idle = this.lanes.filter(({ isUsed, isBusy }) => isUsed && !isBusy);
    await Promise.all(
      idle.map(async (lane) => {
        await this.write(lane);
        lane.isUsed = false;
      }),
    );
  }

  /** A sentence for each loss since the last call. */
  takeLosses(): string[] {
    return this.losses.splice(0);
  }

  private addLane(): Lane | undefined {
    if (this.lanes.length >= lanesMax) return undefined;
    this.lanes.push({ question: this.questionOf(this.lanes.length), isBusy: false, isUsed: false });
    return this.lanes.at(-1);
  }

  private async write(lane: Lane): Promise<ProbeAnswer> {
    lane.isBusy = true;
    try {
      const answer = await lane.question.ask();
      if (answer.state !== 'violated') return answer;
      if (this.losses.length < lossesMax) this.losses.push(answer.message);
      // It counts on from what is stored, so that the next cell is not charged with this loss.
      lane.question = this.questionOf(this.lanes.indexOf(lane));
      return answer;
    } finally {
      lane.isBusy = false;
    }
  }

  private questionOf(index: number): Lane['question'] {
    return writesQuestion(this.api, this.namespace, `writes-${index}`);
  }
}
