import { ApiError, type ApiObject, Event, keyOf } from '@orrery/api/objects';
import { isManifestOf } from '../scenario/samples.ts';
import { conditionsOf } from '../state/conditions.ts';
import type { LiveObject } from '../state/live-objects.ts';
import { isObjection, loggedErrors } from '../state/logged-errors.ts';
import { isRefusal } from '../state/refusals.ts';
import { type Content, contentOf, manifestWith, patchBetween } from '../updates/sample-content.ts';
import type { Rest } from './rest.ts';
import { liveObjectOf } from './step-actions.ts';
import type { TrialContext } from './trial-order.ts';

/** The custom resource of a field trial, through its re-creations. Its methods return false if the API server or a webhook rejects them. */
export class EditedSample {
  readonly originalContent: Content;
  /** The labels and annotations that were last set. */
  private metadata: unknown;
  private hasOutlasted = false;

  constructor(
    private readonly context: TrialContext,
    private readonly rest: Rest,
    readonly original: LiveObject,
  ) {
    this.originalContent = contentOf(original.object, context.scenario.steps.slice(0, context.record.step + 1));
    this.metadata = this.originalContent.metadata;
  }

  get content(): Content {
    return { ...contentOf((this.live ?? this.original).object, []), metadata: this.metadata };
  }

  get live(): LiveObject | undefined {
    return liveObjectOf(this.context.objects, this.original.object);
  }

  /** A re-creation has failed because it, or an object that it owns, did not go away. The check that needed it was left out. */
  get hasOutlastedDeletion(): boolean {
    return this.hasOutlasted;
  }

  get ownsObjects(): boolean {
    const own = this.live?.object.metadata.uid;
    return this.context.objects.all.some(({ object }) =>
      object.metadata.ownerReferences?.some(({ uid }) => uid === own),
    );
  }

  /** The conditions that say it is not ready, and did not at first. */
  get newComplaints(): string[] {
    const complaints = ({ object }: LiveObject) =>
      conditionsOf(object).flatMap(({ meaning, text }) => (meaning === 'unready' ? text : []));
    return complaints(this.live ?? this.original).filter((one) => !complaints(this.original).includes(one));
  }

  async set(text: string, content: Content): Promise<boolean> {
    const { type, object } = this.original;
    const body = patchBetween(this.content, content);
    const isAccepted = await this.send(
      text,
      this.context.cluster.api.patch(type, keyOf(object), { type: 'merge', body }),
    );
    if (isAccepted) this.metadata = content.metadata;
    return isAccepted;
  }

  /** Also false if it, or an object that it owns, does not go away. */
  async recreate(text: string, content: Content): Promise<boolean> {
    const { type, object, key } = this.original;
    const { cluster, scenario } = this.context;
    if (!(await this.remove())) {
      this.hasOutlasted = true;
      return false;
    }
    const written = scenario.steps.flatMap(({ objects }) => objects).find((one) => isManifestOf(one, object));
    const metadata = {
      finalizers: (written as ApiObject | undefined)?.metadata.finalizers,
      ...(content.metadata as object),
    };
    const body = manifestWith(object, { ...content, metadata }) as ApiObject;
    this.metadata = content.metadata;
    return this.send(`create ${key} ${text}`, cluster.api.create(type, body));
  }

  /** How the operator objects to it: in its status, in Events, and in its log from `logPosition` on. */
  async objections(logPosition = Infinity): Promise<string[]> {
    const { cluster, operator } = this.context;
    const { object } = this.live ?? this.original;
    const { items } = await cluster.api.list(Event, { fieldSelector: `involvedObject.uid=${object.metadata.uid}` });
    const statusTexts = JSON.stringify(Reflect.get(object, 'status') ?? {}).split('"');
    return [
      ...conditionsOf(object).flatMap(({ meaning, text }) => (meaning === 'unready' ? text : [])),
      ...statusTexts.filter(isRefusal),
      ...items.flatMap(({ type, reason, message }) =>
        type === 'Warning' || isRefusal(`${reason} ${message}`) ? `Event ${reason}` : [],
      ),
      ...loggedErrors(operator.log.since(logPosition))
        .filter(isObjection)
        .map(({ id }) => id),
    ];
  }

  async remove(): Promise<boolean> {
    const { type, object, key } = this.original;
    const { cluster, objects } = this.context;
    const request = () => cluster.api.delete(type, keyOf(object), { propagationPolicy: 'Background' });
    const uids = new Set(objects.all.map((one) => one.object.metadata.uid));
    if (this.live && !(await this.send(`delete ${key}`, request()))) return false;
    const isGoing = ({ object: { metadata } }: LiveObject) =>
      metadata.deletionTimestamp || metadata.ownerReferences?.some(({ uid }) => uids.has(uid) && !objects.get(uid));
    const isGone = () => !this.live && !objects.all.some(isGoing);
    await this.rest.until(isGone);
    return isGone();
  }

  private async send(text: string, request: Promise<unknown>): Promise<boolean> {
    try {
      await request;
    } catch (error) {
      if (error instanceof ApiError) return false;
      throw error;
    }
    this.context.record.note('test', text);
    await this.context.objects.catchUp();
    return true;
  }
}
