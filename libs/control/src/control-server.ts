import { ApiError, badRequest, internal, isRecord, notFound } from '@orrery/api/objects';
import {
  type ControlKind,
  type ControlResource,
  controlGroup,
  controlKinds,
  controlVersion,
} from '@orrery/api/simulation';
import type { Subscription } from '@orrery/bus';
import { apiv1, encodeMessage } from '@orrery/proto';
import { formatTime } from '@orrery/runtime';
import type { OperationOptions } from './cluster/operation-queue.ts';
import type { ClusterControl, Remarks, SettleOptions } from './cluster-control.ts';
import { type Snapshot, SnapshotError } from './snapshot/snapshot-file.ts';

/** A request that an API server has authorized. */
interface ControlRequest {
  readonly verb: string;
  /** From the path, else from the body. */
  readonly name: string;
  /** Has the fields and types of the kind. */
  readonly spec: {
    readonly duration: string;
    readonly snapshot: string;
    readonly service: string;
    readonly port?: string;
    readonly namespace?: string;
    readonly requireReady?: boolean;
    readonly paused?: boolean;
    readonly replace?: boolean;
    readonly volumes?: boolean;
    readonly waitForJobs?: boolean;
  } & SettleOptions;
  /** Aborts when the client is gone. */
  readonly signal: AbortSignal;
  readonly options: OperationOptions;
}

interface Result {
  readonly name: string;
  readonly spec?: object;
  readonly status?: object;
}

type Handler = (control: ClusterControl, request: ControlRequest) => Promise<Result | Result[]>;

const clockName = 'cluster';
/** Keeps a Diagnosis below the bus's payload limit. */
const problemsMax = 100;

const handlers: Record<ControlResource, Handler> = {
  async clocks(control, { verb, name, spec, options }) {
    if (verb !== 'list' && name !== clockName) throw notFound({ group: controlGroup, resource: 'clocks' }, name);
    if (verb === 'update') await control.setPaused(spec.paused === true, options);
    const followers = control.followers?.size ? control.followers.names : undefined;
    const { clock: own } = control.cluster;
    const limits = typeof own === 'string' ? { fixed: own } : own.isVirtual && { virtual: true };
    const status = { ...timeOf(control), operation: control.progress, followers, ...limits };
    const clock = { name: clockName, spec: { paused: control.isPaused }, status };
    return verb === 'list' ? [clock] : clock;
  },
  async advances(control, { name, spec, signal, options }) {
    const warnings = await control.advance(spec.duration, signal, { ...options, waitForJobs: spec.waitForJobs });
    return { name, spec, status: { ...timeOf(control), ...(warnings.length > 0 && { warnings }) } };
  },
  async settles(control, { name, spec, signal }) {
    await control.settle(spec, signal);
    return { name, spec, status: { ...timeOf(control), ...(control.isPaused && { paused: true }) } };
  },
  async restores(control, { name, spec, options }) {
    const snapshot = await control.snapshots.get(spec.snapshot);
    // Before the restore, which removes the volumes that the snapshot lacks.
    const before = remarksOn(control, snapshot);
    const after = await control.restore(snapshot, { ...options, requireReady: spec.requireReady }, spec.snapshot);
    return { name, spec, status: { ...timeOf(control), ...statusOf(before, after) } };
  },
  async snapshots(control, { verb, name, spec, options }) {
    const { snapshots } = control;
    if (verb === 'create') {
      const snapshot = await control.save(name, { ...options, replace: spec.replace, volumes: spec.volumes });
      const saved = described(name, snapshot);
      return { ...saved, status: { ...saved.status, ...statusOf(remarksOn(control, snapshot)) } };
    }
    if (verb === 'get') return describeSaved(control, name);
    if (verb === 'delete') return control.deleteSnapshot(name).then(() => ({ name }));
    const all: Result[] = [];
    for (const one of await snapshots.names()) all.push(await describeSaved(control, one));
    return all;
  },
  async diagnoses({ cluster }, { name, spec }) {
    const { problems, ...report } = await cluster.diagnose(spec.namespace);
    return { name, spec, status: { ...report, count: problems.length, problems: problems.slice(0, problemsMax) } };
  },
  async serviceaddresses({ cluster }, { name, spec }) {
    if (!cluster.addressOf)
      throw badRequest('simulated pods accept no connections from the host; start the cluster with --containers runc');
    return { name, spec, status: { address: await cluster.addressOf(spec) } };
  },
  faults({ faults }, { verb, name, spec, options }) {
    if (verb === 'list') return faults.list();
    if (verb !== 'create') return verb === 'get' ? faults.get(name) : faults.delete(name);
    if (/^[a-z0-9][a-z0-9.-]{0,252}$/.test(name)) return faults.create(name, spec, options.user);
    throw badRequest('a Fault needs a metadata.name or generateName of lower-case letters, digits, dots and dashes');
  },
};

/** Responds to API servers: the method of an `orrery.api.v1.Request` is the verb, its path `RESOURCE/NAME`, and its body the object with `requestedBy`. */
export function serveControl(control: ClusterControl): Promise<Subscription> {
  const { bus, subjects, host } = control.cluster;
  return bus.serveMany(subjects.controlApi(), async function* ({ data }, signal) {
    const [status, result] = await respond(control, apiv1.Request.decode(data), signal).then(
      (value) => [200, value] as const,
      (error: unknown) => {
        const known = error instanceof SnapshotError ? badRequest(error.message) : error;
        if (!(known instanceof ApiError)) host.logger.error('control request failed', { error });
        const { status } = known instanceof ApiError ? known : internal(error);
        return [status.code ?? 500, status] as const;
      },
    );
    const body = Buffer.from(JSON.stringify(result));
    yield encodeMessage(apiv1.ResponseChunk, apiv1.ResponseChunk.fromPartial({ status, body }));
  });
}

async function respond(control: ClusterControl, request: apiv1.Request, signal: AbortSignal): Promise<object> {
  const [resource, ...inPath] = request.path.split('/') as [ControlResource, ...string[]];
  const facts: ControlKind = controlKinds[resource];
  const { kind = facts.kind, metadata, spec, requestedBy } = JSON.parse(Buffer.from(request.body).toString());
  if (kind !== facts.kind) throw badRequest(`the kind of ${resource} is ${facts.kind}`);
  const generated = metadata?.generateName ? `${metadata.generateName}${control.cluster.host.ids.suffix(5)}` : '';
  const name = inPath.join('/') || String(metadata?.name || generated);
  if (request.method === 'create' || request.method === 'update') checkSpec(facts, spec ?? {});
  const options = { user: requestedBy, signal, timeout: spec?.timeout };
  const result = await handlers[resource](control, { verb: request.method, name, spec: spec ?? {}, signal, options });
  const objectOf = ({ name, spec, status }: Result) => ({
    apiVersion: `${controlGroup}/${controlVersion}`,
    kind,
    metadata: { name },
    spec,
    status,
  });
  return Array.isArray(result) ? result.map(objectOf) : objectOf(result);
}

/** Always strict: a misspelt field would let a test pass for the wrong reason. */
function checkSpec({ kind, spec: fields, required = [] }: ControlKind, spec: unknown): void {
  if (!isRecord(spec)) throw badRequest(`the spec of a ${kind} must be an object`);
  if (fields === undefined) return;
  for (const [name, value] of Object.entries(spec)) {
    const type = Object.hasOwn(fields, name) ? fields[name]?.type : undefined;
    const known = Object.keys(fields).join(', ') || 'none';
    if (type === undefined) throw badRequest(`${kind} has no field ${JSON.stringify(`spec.${name}`)}; it has ${known}`);
    if (typeof value !== type) throw badRequest(`spec.${name} must be a ${type}`);
  }
  const missing = required.find((name) => spec[name] === undefined);
  if (missing) throw badRequest(`${kind} needs spec.${missing}`);
}

function timeOf({ now }: ClusterControl): { now: string } {
  return { now: formatTime(now) };
}

function remarksOn({ cluster }: ClusterControl, snapshot: Snapshot): Remarks {
  return { warnings: cluster.snapshotWarnings?.(snapshot) ?? [], notices: cluster.snapshotNotices?.(snapshot) ?? [] };
}

function statusOf(...remarks: Remarks[]): Partial<Remarks> {
  const [warnings, notices] = [remarks.flatMap((one) => one.warnings), remarks.flatMap((one) => one.notices)];
  return { ...(warnings.length > 0 && { warnings }), ...(notices.length > 0 && { notices }) };
}

function described(name: string, { timeMs, objects, nodes, volumes }: Snapshot): Result {
  return {
    name,
    status: {
      time: formatTime(timeMs),
      objects: objects.length,
      nodes: nodes.length,
      ...(volumes && { volumes: true }),
    },
  };
}

/** One that cannot be read is shown with the reason, so that it can be found and deleted. */
async function describeSaved({ snapshots }: ClusterControl, name: string): Promise<Result> {
  try {
    return described(name, await snapshots.get(name));
  } catch (error) {
    if (error instanceof SnapshotError) return { name, status: { error: error.message } };
    throw error;
  }
}
