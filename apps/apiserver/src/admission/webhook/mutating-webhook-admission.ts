import { deepEqual, internal, type MutatingWebhook, type MutatingWebhookConfiguration, timeout } from '@orrery/api';
import { awaited, type Logger, type Task } from '@orrery/runtime';
import type { ObjectVersions } from '../../custom-resources/object-versions.ts';
import type { AdmissionPlugin } from '../admission.ts';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import { freshRound, requireCalled } from '../matching/first-round.ts';
import type { ConfigurablePlugin, PluginConfigurations } from '../plugin-configurations.ts';
import type { Reinvocation } from '../reinvocation.ts';
import type { AdmissionAnswer } from './admission-review.ts';
import { patchObject } from './patched-object.ts';
import { decodePatch } from './review-decoding.ts';
import type { ConfiguredWebhook, Invocation } from './webhook.ts';
import { refusalOf, type WebhookCaller } from './webhook-caller.ts';
import { CallingWebhookError, denied } from './webhook-errors.ts';
import type { WebhookSource } from './webhook-source.ts';

type Hook = ConfiguredWebhook<MutatingWebhook>;

const annotationDomain = 'webhook.admission.k8s.io';

/** Lets mutating webhooks change the object, one after the other in the order of their names. */
export class MutatingWebhookAdmission implements ConfigurablePlugin {
  readonly name = 'MutatingAdmissionWebhook';

  constructor(
    private readonly source: WebhookSource<MutatingWebhookConfiguration>,
    private readonly caller: WebhookCaller,
    private readonly versions: Pick<ObjectVersions, 'convert'>,
    private readonly logger: Logger,
  ) {}

  configured({ MutatingAdmissionWebhook: configuration }: PluginConfigurations): AdmissionPlugin {
    const { kubeconfig } = configuration ?? {};
    if (kubeconfig === undefined) return this;
    return new MutatingWebhookAdmission(
      this.source,
      this.caller.withKubeconfig(kubeconfig),
      this.versions,
      this.logger,
    );
  }

  *admit(attributes: AdmissionAttributes, reinvocation: Reinvocation): Task<void> {
    const hooks = this.source.list(attributes.requested);
    if (hooks.length === 0) return;
    const memory = reinvocation.memoryOf(this, freshRound);
    // Somebody else has changed the object since: all that want to see it again have to.
    if (reinvocation.isReinvoke && !deepEqual(memory.output, attributes.object)) requireCalled(memory);
    for (const [index, hook] of hooks.entries()) {
      const invocation = yield* awaited(this.caller.invocation(attributes, hook));
      if (invocation === undefined) continue;
      if (reinvocation.isReinvoke && !memory.required.has(hook.id)) continue;
      const changed = yield* awaited(
        this.ask(hook, invocation, `round_${reinvocation.isReinvoke ? 1 : 0}_index_${index}`),
      );
      if (changed) {
        requireCalled(memory);
        reinvocation.require();
      }
      if (hook.webhook.reinvocationPolicy === 'IfNeeded') memory.called.add(hook.id);
    }
    memory.output = structuredClone(attributes.object);
  }

  /** Has the webhook changed the object? */
  private async ask(hook: Hook, invocation: Invocation, place: string): Promise<boolean> {
    const { attributes } = invocation;
    const { configuration, webhook } = hook;
    let mutated = false;
    try {
      const answer = await this.caller.call(invocation, hook, true);
      if (!answer.allowed) throw denied(webhook.name, answer.result);
      mutated = await applyPatch(hook, invocation, answer, place, this.versions);
    } catch (error) {
      const refusal = refusalOf(hook, error);
      if (refusal !== undefined) throw refusal;
      attributes.annotate(`failed-open.mutation.${annotationDomain}/${place}`, webhook.name);
      this.logger.warn('webhook failed, failing open', { configuration, webhook: webhook.name, error });
      if (attributes.signal?.aborted) throw timeout('request did not complete within requested timeout');
    } finally {
      const value = JSON.stringify({ configuration, webhook: webhook.name, mutated });
      attributes.annotate(`mutation.${annotationDomain}/${place}`, value);
    }
    return mutated;
  }
}

async function applyPatch(
  hook: Hook,
  invocation: Invocation,
  answer: AdmissionAnswer,
  place: string,
  versions: Pick<ObjectVersions, 'convert'>,
): Promise<boolean> {
  const { configuration, webhook } = hook;
  const { attributes } = invocation;
  if (answer.patch === undefined) return false;
  const operations = decodedPatch(webhook.name, answer.patch);
  if (operations.length === 0) return false;
  if (attributes.object === undefined) {
    const problem = `admission webhook ${JSON.stringify(webhook.name)} attempted to modify the object, which is not supported for this operation`;
    throw internal(new Error(problem));
  }
  if (answer.patchType !== 'JSONPatch') {
    throw new CallingWebhookError(webhook.name, `unsupported patch type ${JSON.stringify(answer.patchType)}`);
  }
  const changed = await patchObject(invocation, attributes.object, operations, versions);
  const value = JSON.stringify({ configuration, webhook: webhook.name, patch: operations, patchType: 'JSONPatch' });
  attributes.annotate(`patch.${annotationDomain}/${place}`, value);
  return changed;
}

function decodedPatch(webhook: string, patch: string): readonly unknown[] {
  try {
    return decodePatch(patch);
  } catch (cause) {
    const reason = `received undecodable patch in webhook response: ${(cause as Error).message}`;
    throw new CallingWebhookError(webhook, reason, { cause });
  }
}
