import { defaultRelease, isConflict, isNotFound, keptFields, keyOf, Pod, type PodStatus } from '@orrery/api/objects';
import { type ApiClient, type WriteCause, withCause } from '@orrery/client';
import type { Logger, Milliseconds, Timer, Timers } from '@orrery/runtime';
import { meansTheSame } from '../pod-lifecycle/canonical-json.ts';
import { isOwnCondition } from '../pod-lifecycle/pod-conditions.ts';
import { isStatic } from '../pod-lifecycle/pod-shape.ts';
import { podCause } from './pod-cause.ts';

interface Entry {
  /** Of the pod that runs. */
  readonly uid: string;
  /** The object that shows the status: the pod's own, or the mirror of a static pod once there is one. */
  pod: Pod;
  /** The sync that came to `wanted`. */
  cause: WriteCause;
  wanted: PodStatus;
  /** What the server has, as it was sent. */
  sent: PodStatus;
  /** `wanted` means the same as `sent`. */
  isSent: boolean;
  /** The pod's resourceVersion after the last write, or when it was first seen: what is older tells nothing. */
  written: number;
  writing: Promise<void> | undefined;
  retry: Timer | undefined;
}

/** Conflicts in a row, before a write waits for `retryDelay`. */
const conflictsMax = 5;
const retryDelay: Milliseconds = 1_000;
/** What others say of a pod in its status: a kubelet may not touch it. */
export const othersFields = [
  'resourceClaimStatuses',
  'extendedResourceClaimStatus',
  'nodeAllocatableResourceClaimStatuses',
] as const;

/** Writes pods' statuses: one PATCH at a time for a pod, always with the newest status, none for what the server has already. */
export class StatusWriter {
  /** By pod uid, from the first status until `forget`. */
  private readonly entries = new Map<string, Entry>();
  private stopped = false;

  constructor(
    private readonly api: ApiClient,
    private readonly timers: Timers,
    private readonly logger: Logger,
    private readonly release = defaultRelease,
  ) {}

  /** Returns at once. */
  set(pod: Pod, whole: PodStatus, cause = podCause(pod)): void {
    const status = keptFields(this.release, 'api.core.v1.PodStatus', whole);
    const entry = this.entries.get(pod.metadata.uid) ?? this.newEntry(pod);
    // A status that waits to be written stays the work of the sync that first came to it.
    const isNew = !meansTheSame(status, entry.wanted);
    if (isNew) entry.isSent = !entry.isSent && meansTheSame(status, entry.sent);
    if (isNew || entry.isSent) entry.cause = cause;
    if (isNew) entry.wanted = status;
    this.write(entry);
  }

  /** From now on the status of a static pod is written to this object. */
  mirror(pod: Pod, mirror: Pod): void {
    const entry = this.entries.get(pod.metadata.uid) ?? this.newEntry(pod);
    if (entry.pod.metadata.uid === mirror.metadata.uid) {
      this.observe(mirror, entry.uid);
      return;
    }
    this.forget(entry.uid);
    this.newEntry(mirror, entry.uid);
    this.set(pod, entry.wanted);
  }

  /** Takes note of the pod as the server has it, and writes again where somebody else has changed a condition of this kubelet's. */
  observe(pod: Pod, uid = pod.metadata.uid): void {
    const entry = this.entries.get(uid);
    if (!entry) return;
    entry.pod = pod.metadata.uid === entry.pod.metadata.uid ? pod : entry.pod;
    share(entry);
    if (entry.writing || Number(pod.metadata.resourceVersion) <= entry.written) return;
    if (sameOwnConditions(pod.status, entry.sent)) return;
    entry.sent = pod.status;
    entry.isSent = meansTheSame(entry.wanted, entry.sent);
    this.write(entry);
  }

  /** Resolves when the newest status has been written, or could not be and will be tried again. */
  async flushed(podUid: string): Promise<void> {
    await this.entries.get(podUid)?.writing;
  }

  /** The server has every status that was set. */
  get isFlushed(): boolean {
    return [...this.entries.values()].every(({ isSent, writing }) => isSent && !writing);
  }

  /** The last status that was set. */
  current(podUid: string): PodStatus | undefined {
    return this.entries.get(podUid)?.wanted;
  }

  forget(podUid: string): void {
    this.entries.get(podUid)?.retry?.cancel();
    this.entries.delete(podUid);
  }

  stop(): void {
    this.stopped = true;
    for (const entry of this.entries.values()) entry.retry?.cancel();
  }

  private newEntry(pod: Pod, uid = pod.metadata.uid): Entry {
    const sent = pod.status;
    const entry: Entry = {
      uid,
      pod,
      cause: podCause(pod),
      wanted: sent,
      sent,
      isSent: true,
      written: Number(pod.metadata.resourceVersion),
      writing: undefined,
      retry: undefined,
    };
    this.entries.set(uid, entry);
    return entry;
  }

  private write(entry: Entry): void {
    if (entry.writing || this.stopped || isStatic(entry.pod) || entry.isSent) return;
    entry.retry?.cancel();
    entry.writing = this.patch(entry).finally(() => {
      entry.writing = undefined;
    });
  }

  private async patch(entry: Entry): Promise<void> {
    const { name, namespace = '' } = entry.pod.metadata;
    while (!this.stopped && this.entries.get(entry.uid) === entry) {
      const { wanted: status } = entry;
      if (entry.isSent) return;
      try {
        const written = await this.send(entry, status);
        entry.written = Number(written.metadata.resourceVersion);
        entry.sent = status;
        entry.isSent = meansTheSame(entry.wanted, status);
        share(entry);
      } catch (error) {
        if (isNotFound(error)) return;
        this.logger.warn('pod status not written', { pod: name, namespace, error });
        entry.retry = this.timers.after(retryDelay, () => this.write(entry));
        return;
      }
    }
  }

  /** Conditional on the resourceVersion: a request that has timed out may still arrive, and must not undo a later one. */
  private async send(entry: Entry, status: PodStatus): Promise<Pod> {
    const { pod } = entry;
    const api = withCause(this.api, entry.cause);
    let resourceVersion = String(Math.max(entry.written, Number(pod.metadata.resourceVersion)));
    for (let conflicts = 1; ; conflicts++) {
      const body = { metadata: { uid: pod.metadata.uid, resourceVersion }, status: statusPatch(entry.sent, status) };
      try {
        return await api.patch(Pod, keyOf(pod), { type: 'strategic', body }, { subresource: 'status' });
      } catch (error) {
        const current = isConflict(error) && conflicts < conflictsMax ? await api.get(Pod, keyOf(pod)) : undefined;
        if (current?.metadata.uid !== pod.metadata.uid) throw error;
        resourceVersion = current.metadata.resourceVersion;
      }
    }
  }
}

/** The informer keeps the written status anyway: the entry needs no second copy. */
function share(entry: Entry): void {
  const { status, metadata } = entry.pod;
  if (!entry.isSent || Number(metadata.resourceVersion) !== entry.written || !meansTheSame(status, entry.sent)) return;
  entry.sent = status;
  entry.wanted = status;
}

function sameOwnConditions(one: PodStatus, other: PodStatus): boolean {
  return ownVerdicts(one) === ownVerdicts(other);
}

function ownVerdicts({ conditions = [] }: PodStatus): string {
  const own = conditions.filter(isOwnCondition);
  return own
    .map(({ type, status }) => `${type}=${status}`)
    .sort()
    .join();
}

/** A strategic merge patch: what is gone is null, and list items under a merge key are deleted by name. */
export function statusPatch(before: PodStatus, after: PodStatus): Record<string, unknown> {
  const patch: Record<string, unknown> = { ...after };
  for (const key of Object.keys(before)) if (!(key in after)) patch[key] = null;
  for (const key of othersFields) delete patch[key];
  for (const field of ['podIPs', 'hostIPs'] as const) {
    const kept = after[field];
    const gone = (before[field] ?? []).filter(({ ip }) => !kept?.some((one) => one.ip === ip));
    if (gone.length > 0 && kept) patch[field] = [...kept, ...gone.map(({ ip }) => ({ ip, $patch: 'delete' }))];
  }
  const known = new Map((before.conditions ?? []).map((condition) => [condition.type, condition]));
  const own = (after.conditions ?? []).filter(isOwnCondition);
  const over = [...known.values()].filter(
    (old) => isOwnCondition(old) && !after.conditions?.some(({ type }) => type === old.type),
  );
  patch.conditions = [
    ...own.map((condition) => ({ ...goneFields(known.get(condition.type), condition), ...condition })),
    ...over.map(({ type }) => ({ type, $patch: 'delete' })),
  ];
  return patch;
}

/** Null for each field that `before` had and `after` has not. */
function goneFields(before: object | undefined, after: object): Record<string, null> {
  const gone = Object.keys(before ?? {}).filter((key) => !(key in after));
  return Object.fromEntries(gone.map((key) => [key, null]));
}
