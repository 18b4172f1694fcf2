import { ApiError, isNotFound, keyOf } from '@orrery/api/objects';
import type { ApiResponse, InterceptedRequest } from '@orrery/apiserver';
import type { ApiClient } from '@orrery/client';
import { formatDuration, type Host, type Milliseconds } from '@orrery/runtime';
import type { TrialRecord } from '../plans/trial-record.ts';
import { ExploreError } from '../scenario/scenario.ts';
import type { LiveObjects } from '../state/live-objects.ts';
import { OperatorCaches } from './operator-caches.ts';
import type { Launch } from './operator-home.driver.ts';
import type { OperatorLife } from './operator-life.ts';
import { OperatorLog } from './operator-log.ts';
import type { OperatorPod } from './operator-pod.ts';
import { OperatorProcess } from './operator-process.driver.ts';
import { isAbout, lostResponse, OperatorWrites, requestText } from './operator-writes.ts';
import { isOptionalRequest } from './optional-requests.ts';
import { PodProcess } from './pod-process.driver.ts';

export interface OperatorContext extends Pick<Host, 'clock' | 'timers'> {
  readonly launch: Launch;
  /** `undefined`: it runs on the host. */
  readonly pod: OperatorPod | undefined;
  readonly record: TrialRecord;
  readonly objects: LiveObjects;
  readonly api: ApiClient;
  readonly isCalm: boolean;
  readonly startTimeout: Milliseconds;
}

/** Of one request, without a rest in between. */
const repeatsMax = 200;
const reasonLengthMax = 200;

/** The operator in a trial, through all its lives, as seen from the API server and the host. */
export class ExploredOperator {
  readonly caches: OperatorCaches;
  readonly writes: OperatorWrites;
  readonly log = new OperatorLog();
  lastRequest = '';
  private process: OperatorLife | undefined;
  private startedAt: Milliseconds = 0;
  /** This life has listed or watched something. */
  private hasStarted = false;
  private hasRested = false;
  private requestCount = 0;
  private inFlight = 0;
  /** Those of them that only wait for the operator's caches. */
  private heldBack = 0;
  private readonly repeats = new Map<string, number>();

  constructor(private readonly context: OperatorContext) {
    const { record, objects, api, timers } = context;
    this.caches = new OperatorCaches(
      record,
      timers,
      () => this.inFlight > this.heldBack || !!this.process?.isComputing,
      () => this.requestCount,
    );
    this.writes = new OperatorWrites(record, objects, api, () => void this.process?.kill());
  }

  /** Grows with each request and event. */
  get activity(): number {
    return this.requestCount + this.caches.sentCount;
  }

  get isBusy(): boolean {
    const { process } = this;
    return (
      !process ||
      process.isKilled ||
      this.pending !== undefined ||
      this.inFlight > 0 ||
      this.caches.isBehind ||
      process.isComputing
    );
  }

  /** On the host; none until it has started. */
  get pids(): readonly number[] {
    return this.pending === undefined ? (this.process?.pids ?? []) : [];
  }

  get output(): string {
    return this.process?.output.excerpt ?? '';
  }

  rested(): void {
    this.hasRested = true;
    this.repeats.clear();
  }

  /** Starts it if it is not running, and records a crash. Throws `ExploreError` if it cannot start at all. */
  async supervise(): Promise<void> {
    const { record, clock, launch, startTimeout } = this.context;
    if (this.process === undefined || this.process.isKilled) return this.start();
    const { failure, output } = this.process;
    const isLate = this.pending !== undefined && clock.monotonic() - this.startedAt >= startTimeout;
    const problem = failure ?? (isLate ? `${this.pending} within ${formatDuration(startTimeout)}` : undefined);
    if (problem && (output.isPortTaken || (!this.hasRested && record.step < 0))) {
      const denied = [...record.remarks.values()].map(({ detail }) => `\n${detail}`).join('');
      throw new ExploreError(
        `the operator does not start: ${launch.command[0]} ${problem}\n${output.excerpt}${denied}`,
        output.isPortTaken,
      );
    }
    // The rest of a stack trace may be on its way.
    if (output.panicPlace) record.find(`the operator panics at ${output.panicPlace}`, output.excerpt);
    else if (problem) record.find(`the operator ${problem}`, output.excerpt);
  }

  /** Also frees its leader election lock, which its next life would otherwise wait for. */
  async kill(): Promise<void> {
    const { objects, api } = this.context;
    await this.process?.kill();
    await objects.catchUp();
    for (const { type, object } of objects.locks.values()) {
      await api.delete(type, keyOf(object)).catch((error: unknown) => {
        if (!isNotFound(error)) throw error;
      });
    }
    objects.locks.clear();
  }

  async intercept(intercepted: InterceptedRequest): Promise<ApiResponse> {
    if (this.process?.isKilled) return lostResponse;
    const { target } = intercepted;
    const isRead = target.verb === 'list' || target.verb === 'watch';
    const isLock = target.name !== '' && [...this.context.objects.locks.values()].some((lock) => isAbout(target, lock));
    const isRoutine = isLock || target.resource === 'leases' || target.resource === 'events';
    try {
      if (isRoutine) return await intercepted.proceed();
      this.hasStarted ||= isRead;
      return await this.counted(intercepted);
    } catch (error) {
      if (error instanceof ApiError && !isOptionalRequest(target, intercepted.request.header('user-agent')))
        this.rejected(target, error);
      throw error;
    }
  }

  /** What the start of this life still lacks. */
  private get pending(): string | undefined {
    return this.process?.pending ?? (this.hasStarted ? undefined : 'has not listed or watched anything');
  }

  private async start(): Promise<void> {
    await this.kill();
    this.caches.forgetInformers();
    this.hasStarted = false;
    this.startedAt = this.context.clock.monotonic();
    if (this.process) this.log.add('\norrery: the operator restarts\n');
    const { pod, launch } = this.context;
    this.process = pod ? PodProcess.start(pod, launch, this.log.add) : OperatorProcess.start(launch, this.log.add);
  }

  private async counted(intercepted: InterceptedRequest): Promise<ApiResponse> {
    const { target, request } = intercepted;
    this.noteRepeat(target);
    this.inFlight += 1;
    try {
      if (target.verb === 'list' || target.verb === 'watch') return await this.caches[target.verb](intercepted);
      return await (target.verb === 'get' || request.upgrade ? intercepted.proceed() : this.write(intercepted));
    } finally {
      this.inFlight -= 1;
      this.requestCount += 1;
    }
  }

  /** In a calm run its caches have each write before the response: a bug that struck there by chance would be masked. */
  private async write(intercepted: InterceptedRequest): Promise<ApiResponse> {
    const { sentCount } = this.caches;
    const writeCount = this.writes.observed.length;
    const response = await this.writes.pass(intercepted);
    await this.context.pod?.afterWrite(intercepted, this.context.api, this.context.timers);
    if (!this.context.isCalm || this.writes.observed.length === writeCount) return response;
    this.heldBack += 1;
    await this.caches.untilCurrent(intercepted.target.resource, sentCount);
    this.heldBack -= 1;
    return response;
  }

  private noteRepeat(target: InterceptedRequest['target']): void {
    const text = requestText(target);
    const count = (this.repeats.get(text) ?? 0) + 1;
    this.repeats.set(text, count);
    this.lastRequest = text;
    // One reconcile may create many objects, and read one many times.
    const limit = target.name === '' || target.verb === 'get' ? 5 * repeatsMax : repeatsMax;
    if (count >= limit)
      this.context.record.find('the operator is in a hot loop', `It has sent "${text}" ${count} times without a rest.`);
  }

  private rejected(target: InterceptedRequest['target'], { status, message }: ApiError): void {
    const { record } = this.context;
    // No operator can grant whatever a made-up rule asks for.
    const isEscalation = message.includes('attempting to grant RBAC') && !record.inventsValues;
    if (status.code === 403 && (isEscalation || / cannot \w+ resource /.test(message))) {
      const headline = `RBAC denies the operator to ${requestText({ ...target, namespace: '', name: '' })}`;
      record.remark({ headline, detail: message, isDenial: true });
    } else if (status.code === 404 || message.includes('injected fault')) return;
    const reason = status.code === 409 ? status.reason : message.slice(0, reasonLengthMax);
    record.note('controller', `${requestText(target)}: rejected, ${reason}`);
  }
}
