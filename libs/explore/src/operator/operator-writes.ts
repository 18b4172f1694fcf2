import { ApiError, keyOf } from '@orrery/api/objects';
import type { ApiResponse, InterceptedRequest } from '@orrery/apiserver';
import type { ApiClient } from '@orrery/client';
import { writeWithFaults } from '@orrery/testing/trials';
import type { ObservedWrite } from '../plans/calm-runs.ts';
import { type Fault, restartsOnOldState } from '../plans/trial-plan.ts';
import type { TrialRecord } from '../plans/trial-record.ts';
import type { Change, LiveObject, LiveObjects } from '../state/live-objects.ts';
import { isAboutImmutableField } from '../state/refusals.ts';

type Target = InterceptedRequest['target'];

export const lostResponse: ApiResponse = {
  status: 500,
  contentType: 'text/plain',
  body: new Uint8Array(),
  isLost: true,
};
const shownFieldsMax = 3;
const valueLengthMax = 40;

/** The operator's writes: what each has changed, and the faults before and after it. */
export class OperatorWrites {
  /** Of this step. */
  observed: ObservedWrite[] = [];
  /** Those of this step that the API server has found invalid, unless the object was written after all. */
  invalid: { readonly key: string; readonly message: string; readonly isOfImmutable: boolean }[] = [];
  onAttempt: ((write: string) => void) | undefined;
  /** Where the plan's restart on old state goes back to. */
  staleMark:
    | { readonly fault: Fault; readonly revision: number; readonly write: string; readonly key: string }
    | undefined;
  /** The operator's changes that no response has been matched with yet. */
  private unmatched: Change[] = [];
  private isLastWriter = false;

  constructor(
    private readonly record: TrialRecord,
    private readonly objects: LiveObjects,
    private readonly api: ApiClient,
    private readonly kill: () => void,
  ) {}

  beginStep(): void {
    this.observed = [];
    this.invalid = [];
  }

  changed(change: Change): void {
    if (change.isByOperator) this.unmatched.push(change);
    else this.isLastWriter = false;
  }

  pass({ request, target, proceed }: InterceptedRequest): Promise<ApiResponse> {
    const { record, objects, isLastWriter: followsOwnWrite } = this;
    const { revision } = objects;
    const existing = target.name === '' ? undefined : objects.all.find((one) => isAbout(target, one));
    const write = requestText(target, existing);
    const occurrence = this.observed.filter((one) => one.target === write).length;
    this.onAttempt?.(write);
    let isNoOp = false;
    const observe = (change: Change): void => {
      const { key, effect } = change;
      const isConditional =
        target.verb === 'update' || (target.verb === 'patch' && Buffer.from(request.body).includes('resourceVersion'));
      this.observed.push({ target: write, occurrence, key, effect, isConditional, followsOwnWrite });
      this.invalid = this.invalid.filter((one) => one.key !== key);
      this.isLastWriter = objects.revision === Number(change.object.metadata.resourceVersion);
      record.note('controller', changeText(write, change));
      for (const fault of restartsOnOldState)
        if (record.strikes(fault, write, occurrence)) this.staleMark = { fault, revision, write, key };
    };
    return writeWithFaults({
      strikes: (fault) => !isNoOp && record.strikes(fault, write, occurrence),
      read: () => existing?.object,
      patch: async (body) => existing && this.patch(existing, body),
      send: async () => {
        const response = await proceed().catch((error: unknown) => this.refused(existing?.key ?? write, error));
        await objects.catchUp();
        const change = this.takeChange(target);
        if (change) observe(change);
        else isNoOp = true;
        return response;
      },
      kill: () => this.die(),
      loseResponse: () => lostResponse,
    });
  }

  private refused(key: string, error: unknown): never {
    if (
      error instanceof ApiError &&
      ([400, 422].includes(error.status.code ?? 0) || error.message.includes('attempting to grant RBAC'))
    )
      this.invalid.push({ key, message: error.message, isOfImmutable: isAboutImmutableField(error.message) });
    throw error;
  }

  private takeChange(target: Target): Change | undefined {
    const matching = this.unmatched.filter((change) => isAbout(target, change));
    const taken = target.verb === 'create' && target.name === '' ? matching.slice(0, 1) : matching;
    this.unmatched = this.unmatched.filter((change) => !taken.includes(change));
    return taken[0];
  }

  private async patch({ type, object }: LiveObject, body: object): Promise<void> {
    try {
      await this.api.patch(type, keyOf(object), { type: 'merge', body });
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      this.record.note('test', `that change is rejected: ${error.message}`);
    }
  }

  private die(): ApiResponse {
    this.kill();
    return lostResponse;
  }
}

/** `update websites/status default/shop`. With the object, it is the same in each run. */
export function requestText({ verb, resource, subresource, namespace, name }: Target, object?: LiveObject): string {
  const place =
    object?.key.replace(/^\S+ /, '') ??
    (name === '' ? namespace && `in ${namespace}` : [namespace, name].filter(Boolean).join('/'));
  return `${verb} ${resource}${subresource && `/${subresource}`} ${place}`.trim();
}

export function isAbout(
  { group, resource, namespace, name }: Target,
  { type, object: { metadata } }: Pick<LiveObject, 'type' | 'object'>,
): boolean {
  const isThere = !metadata.namespace || metadata.namespace === namespace;
  return type.group === group && type.resource === resource && isThere && (name === '' || metadata.name === name);
}

function changeText(write: string, { effect, object, fields, previous }: Change): string {
  if (effect === 'creates') return `${write}: ${object.metadata.name}`;
  const paths = [...new Set([...fields.keys(), ...(previous?.fields.keys() ?? [])])].filter(
    (path) => fields.get(path) !== previous?.fields.get(path),
  );
  if (effect === 'deletes' || paths.length === 0) return write;
  const shown = paths
    .slice(0, shownFieldsMax)
    .map((path) =>
      fields.has(path) ? `${path} = ${JSON.stringify(fields.get(path)?.slice(0, valueLengthMax))}` : `${path} removed`,
    );
  return `${write}: ${shown.join(', ')}${paths.length > shown.length ? ` and ${paths.length - shown.length} more` : ''}`;
}
