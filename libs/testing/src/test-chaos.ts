import type * as chaos from '@orrery/chaos';
import type { Experiment } from '@orrery/chaos';
import { newRecordingFile } from './failure-recordings.driver.ts';
import type { TestCluster } from './test-cluster.ts';

export type {
  ActiveFault,
  ExperimentResult,
  ExperimentSpec,
  Fault as ChaosFault,
  FaultRound,
  Probe,
} from '@orrery/chaos';

/** A fault that goes on as the cluster's time passes. */
export interface InjectedFault {
  /** Of the round that has begun last; none before the first. */
  readonly targets: readonly string[];
  /** Lets time pass until its last round is over. */
  over(): Promise<chaos.FaultRound[]>;
  /** Ends it now. */
  end(): Promise<chaos.FaultRound[]>;
}

/** The parts of a cluster's plan that chaos needs. */
type Planned = { readonly unit: string; readonly service: chaos.ServiceInstance['service'] };

/** Faults and experiments in a test cluster, described as for `orrery chaos`. Nothing is loaded or connected before the first call. */
export class TestChaos {
  private loading: Promise<{ library: typeof chaos; chaos: chaos.Chaos }> | undefined;
  private readonly closing = new AbortController();
  private readonly working = new Set<Promise<unknown>>();
  private readonly controllers: chaos.ExperimentController[] = [];
  private injections = 0;

  constructor(
    private readonly cluster: TestCluster,
    private readonly planned: () => readonly Planned[],
    private readonly seed: number,
    private readonly recordingDirectory?: string,
  ) {}

  /** Resolves when the fault has begun; at once where it has `after`. Its chances follow from the cluster's seed. */
  async inject(fault: chaos.Fault): Promise<InjectedFault> {
    const { chaos, library } = await this.loaded();
    library.checkFault(fault);
    const ending = new AbortController();
    const begun = Promise.withResolvers<void>();
    const rounds: chaos.FaultRound[] = [];
    const over = () => this.cluster.settle(played).then(() => rounds);
    const injected = {
      targets: [] as readonly string[],
      over,
      end: () => {
        ending.abort();
        return over();
      },
    };
    this.injections += 1;
    const played = this.track(
      chaos.inject(fault, {
        seed: `${this.seed}/${this.injections}`,
        signal: AbortSignal.any([ending.signal, this.closing.signal]),
        ended: (round) => rounds.push(round),
        begun: (targets) => {
          injected.targets = targets;
          begun.resolve();
        },
      }),
    );
    if (fault.after === undefined) await this.cluster.settle(Promise.race([begun.promise, played]));
    return injected;
  }

  /**
   * Runs an experiment, or the ready one of that name, to its verdict. It has to end within the cluster's `patience`. `recording` is the file that gets the
   * cluster's history afterwards; by default a new one in `recordingDirectory`, unless the experiment passes.
   */
  async run(
    experiment: chaos.NamedExperiment | string,
    options: { readonly recording?: string } = {},
  ): Promise<chaos.ExperimentResult & { readonly recording?: string }> {
    const { chaos } = await this.loaded();
    const result = await this.cluster.settle(this.track(chaos.run(experiment, { signal: this.closing.signal })));
    const directory = result.verdict === 'Passed' || this.closing.signal.aborted ? undefined : this.recordingDirectory;
    const recording = options.recording ?? (directory && newRecordingFile(directory));
    if (!recording) return result;
    await this.cluster.saveRecording(recording);
    return { ...result, recording };
  }

  /** The HTML page of a result. */
  async report(result: chaos.ExperimentResult): Promise<string> {
    return (await this.loaded()).library.reportPage(result);
  }

  /** The faults that services have now. */
  async active(): Promise<chaos.ActiveFault[]> {
    const { chaos } = await this.loaded();
    return (await this.cluster.settle(chaos.active())).faults;
  }

  /** Defines the kind Experiment and runs its objects, until the cluster is closed. Answers the kind, for `cluster.api`. */
  async startController(): Promise<typeof Experiment> {
    const { chaos, library } = await this.loaded();
    const controller = new library.ExperimentController(chaos.cluster);
    this.controllers.push(controller);
    await this.cluster.settle(controller.start());
    return library.Experiment;
  }

  /** For the control API. */
  async connection(): Promise<chaos.Chaos> {
    return (await this.loaded()).chaos;
  }

  /** Ends all faults; the cluster calls it when it closes. */
  async close(): Promise<void> {
    if (this.loading === undefined) return;
    this.closing.abort();
    await this.cluster.settle(Promise.allSettled([...this.working, ...this.controllers.map((one) => one.stop())]));
  }

  private track<T>(work: Promise<T>): Promise<T> {
    const forget = () => this.working.delete(work);
    this.working.add(work);
    work.then(forget, forget);
    return work;
  }

  private loaded() {
    this.loading ??= (async () => {
      const library = await import('@orrery/chaos');
      const instances = this.planned().map(({ unit, service }) => library.serviceInstance(service, unit, true));
      return {
        library,
        chaos: new library.Chaos(library.clusterOnBus(await this.cluster.connect('chaos'), instances)),
      };
    })();
    return this.loading;
  }
}
