import { fileURLToPath } from 'node:url';
import type * as chaos from '@orrery/chaos';
import type { Experiment } from '@orrery/chaos';
import { checkOptions, errorMessage, rule } from '@orrery/runtime';
import { type WithMilliseconds, withDurationTexts } from './duration-texts.ts';
import { newRecordingFile } from './failure-recordings.driver.ts';
import type { TestCluster } from './test-cluster.ts';
import { faultDurationFields, type TestFault } from './test-fault.ts';

export type {
  ActiveFault,
  ExperimentResult,
  ExperimentSpec,
  Fault as ChaosFault,
  FaultRound,
  MatrixCell,
  Probe,
} from '@orrery/chaos';

/** A fault that goes on as the cluster's time passes. */
export interface InjectedFault {
  /** Of the round that has begun last; none before the first. */
  readonly targets: readonly string[];
  /** Its resource is unknown, or it has ended without a known strike. Each is also printed as a `FaultWarning`. */
  readonly warnings: readonly string[];
  /** Lets time pass until its last round is over. */
  over(): Promise<chaos.FaultRound[]>;
  /** Ends it now. */
  end(): Promise<chaos.FaultRound[]>;
}

type Spec = chaos.ExperimentSpec;

interface TestExperiment extends Omit<chaos.NamedExperiment, 'spec'> {
  readonly spec: WithMilliseconds<Omit<Spec, 'faults' | 'probes' | 'changes'>, 'interval' | 'recovery'> & {
    readonly faults: readonly TestFault[];
    readonly probes: readonly WithMilliseconds<chaos.Probe, 'tolerate' | 'within'>[];
    readonly changes?: readonly WithMilliseconds<NonNullable<Spec['changes']>[number], 'after'>[] | undefined;
  };
}

/** Options of `cluster.chaos.sweep`. */
export interface TestSweepOptions {
  /** An experiment, or the path of its file. Its setup, changes and probes run in each cell, and its faults are ignored. */
  readonly with: SweptExperiment | string | URL;
  /** Names of services, or API clients as `user=NAME`. Default: those of `moreServices`. */
  readonly services?: readonly string[];
  /** Default: all that apply. */
  readonly faults?: readonly string[];
  /** Of each fault. Default: until 4 s after the last change. */
  readonly duration?: string | number;
}

/** The rows of a sweep, and their verdict. */
export interface SweepResult extends chaos.Matrix {
  /** `Passed` only if every cell has. */
  readonly verdict: 'Passed' | 'Failed' | 'Inconclusive';
  /** The counts, and each cell that has not passed, with its probe and the options that repeat it alone. */
  readonly reason: string;
}

interface SweptExperiment extends Omit<TestExperiment, 'spec'> {
  readonly spec: Omit<TestExperiment['spec'], 'faults'>;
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
    private readonly operations?: chaos.ChaosCluster['operations'],
  ) {}

  /** Resolves when the fault has begun; at once where it has `after`. Its chances follow from the cluster's seed. */
  async inject(given: TestFault): Promise<InjectedFault> {
    const { chaos, library } = await this.loaded();
    const fault = chaos.check(withDurationTexts(given, faultDurationFields));
    const ending = new AbortController();
    const begun = Promise.withResolvers<void>();
    const rounds: chaos.FaultRound[] = [];
    const over = () => this.cluster.settle(played).then(() => rounds);
    const injected = {
      targets: [] as readonly string[],
      warnings: [] as string[],
      over,
      end: () => {
        ending.abort();
        return over();
      },
    };
    const warned = (warning: string): void => {
      injected.warnings.push(warning);
      emitWarning(warning);
    };
    this.injections += 1;
    const played = this.track(
      chaos.inject(fault, {
        seed: `${this.seed}/${this.injections}`,
        signal: AbortSignal.any([ending.signal, this.closing.signal]),
        warned,
        ended: (round) => rounds.push(round),
        begun: (targets) => {
          injected.targets = targets;
          begun.resolve();
        },
      }),
    );
    if (fault.after === undefined) await this.cluster.settle(Promise.race([begun.promise, played]));
    // A later round may find no target, and the test may never wait for it.
    played.catch((error: unknown) => warned(`the fault "${library.faultText(fault)}" failed: ${errorMessage(error)}`));
    return injected;
  }

  /**
   * Runs an experiment, or the ready one of that name, to its verdict. It has to end within the cluster's `patience`. `recording` is the file that gets the
   * cluster's history afterwards; by default a new one in `recordingDirectory`, unless the experiment passes.
   */
  async run(
    given: TestExperiment | string,
    options: { readonly recording?: string } = {},
  ): Promise<chaos.ExperimentResult & { readonly recording?: string }> {
    checkOptions('cluster.chaos.run', options, { recording: rule.string });
    const { chaos } = await this.loaded();
    const experiment = typeof given === 'string' ? given : experimentOf(given);
    const result = await this.cluster.settle(this.track(chaos.run(experiment, { signal: this.closing.signal })));
    for (const warning of result.warnings ?? []) emitWarning(warning);
    const directory = result.verdict === 'Passed' || this.closing.signal.aborted ? undefined : this.recordingDirectory;
    const recording = options.recording ?? (directory && newRecordingFile(directory));
    if (!recording) return result;
    await this.cluster.saveRecording(recording);
    return { ...result, recording };
  }

  /** Runs an experiment under each fault in turn, as `orrery chaos sweep --with` does. Each cell has to end within the cluster's `patience`. */
  async sweep(options: TestSweepOptions): Promise<SweepResult> {
    const names = rule.array(rule.string);
    checkOptions('cluster.chaos.sweep', options, {
      with: rule.any,
      services: names,
      faults: names,
      duration: rule.duration(),
    });
    const { chaos, library } = await this.loaded();
    const { with: given, ...chosen } = withDurationTexts(options, ['duration']);
    const isFile = typeof given === 'string' || given instanceof URL;
    const experiment = isFile ? await experimentIn(given) : experimentOf(given as TestExperiment);
    let next = Promise.withResolvers<undefined>();
    const progressed = () => next.resolve(undefined);
    const { signal } = this.closing;
    const swept = this.track(
      library.sweepMatrix(chaos, { ...(chosen as { duration?: string }), experiment, signal, progressed }),
    );
    for (; ; next = Promise.withResolvers()) {
      const matrix = await this.cluster.settle(Promise.race([swept, next.promise]));
      if (!matrix) continue;
      const lines = matrix.cells.filter(library.needsAttention).flatMap((cell) => {
        const repeat = `To repeat it alone: services: ${JSON.stringify([cell.service])}, faults: ${JSON.stringify([cell.fault])}`;
        return [library.cellLine(cell), ...[...library.cellFindings(cell), repeat].map((text) => `  ${text}`)];
      });
      const end = matrix.endedEarly === undefined ? [] : [`The sweep has ended early: ${matrix.endedEarly}`];
      const reason = [library.matrixSummary(matrix), ...lines, ...end].join('\n');
      return { ...matrix, verdict: library.verdictOfMatrix(matrix), reason };
    }
  }

  /** The HTML page of an experiment's or a sweep's result. */
  async report(result: chaos.ExperimentResult | chaos.Matrix): Promise<string> {
    const { library } = await this.loaded();
    return 'cells' in result ? library.matrixPage(result) : library.reportPage(result);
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
      const onBus = library.clusterOnBus(await this.cluster.connect('chaos'), instances);
      return {
        library,
        chaos: new library.Chaos({
          ...onBus,
          operations: this.operations,
          diagnose: (namespace) => this.cluster.problems({ namespace }),
        }),
      };
    })();
    return this.loading;
  }
}

async function experimentIn(file: string | URL): Promise<chaos.NamedExperiment> {
  const { documentsOf } = await import('@orrery/cluster/user-files');
  const path = file instanceof URL ? fileURLToPath(file) : file;
  const documents = documentsOf(path);
  if (documents.length !== 1) throw new Error(`a sweep takes one Experiment, and ${path} has ${documents.length}`);
  return documents[0] as chaos.NamedExperiment;
}

function emitWarning(warning: string): void {
  process.emitWarning(warning, 'FaultWarning');
}

function experimentOf(given: TestExperiment): chaos.NamedExperiment {
  let spec = withDurationTexts(given?.spec, ['interval', 'recovery']);
  const lists = [
    ['faults', faultDurationFields],
    ['probes', ['tolerate', 'within']],
    ['changes', ['after']],
  ] as const;
  for (const [name, fields] of lists) {
    const list = spec?.[name];
    if (Array.isArray(list)) spec = { ...spec, [name]: list.map((item) => withDurationTexts(item, fields)) };
  }
  return { ...given, spec: spec as Spec };
}
