import {
  type ApiObject,
  type CustomConversion,
  type CustomKind,
  CustomResourceDefinition,
  inRelease,
  kindText,
  unknownFailure,
} from '@orrery/api';
import type { Host, Milliseconds } from '@orrery/runtime';
import type { WebhookCallLog } from '../request-log/webhook-call-log.ts';
import { WebhookCallError, type WebhookClient } from '../webhooks/webhook-client.ts';
import { ConversionFailure, convertedObjects } from './conversion-response.ts';

/** Upstream's limit for one call. */
const callTimeout: Milliseconds = 30_000;
/** Objects that are converted by one call. */
const reviewObjectsMax = 500;

type WebhookConversion = CustomConversion & { strategy: 'Webhook' };

/** Asks the webhook of a definition to convert its objects. Failures are errors with code 500. */
export class ConversionWebhook {
  constructor(
    private readonly client: WebhookClient,
    private readonly host: Pick<Host, 'ids'>,
    private readonly calls?: WebhookCallLog,
  ) {}

  /** In the order of `objects`, in the version asked for. The objects themselves stay as they are. */
  async convert(custom: CustomKind, objects: readonly ApiObject[], apiVersion: string): Promise<ApiObject[]> {
    const { conversion } = custom;
    if (conversion.strategy !== 'Webhook') return objects.map((object) => ({ ...object, apiVersion }));
    const converted: ApiObject[] = [];
    for (let at = 0; at < objects.length; at += reviewObjectsMax) {
      converted.push(...(await this.review(custom, conversion, objects.slice(at, at + reviewObjectsMax), apiVersion)));
    }
    return converted;
  }

  private async review(
    { definition, release }: CustomKind,
    conversion: WebhookConversion,
    objects: readonly ApiObject[],
    desiredAPIVersion: string,
  ): Promise<ApiObject[]> {
    const [first] = objects;
    const owner = { type: CustomResourceDefinition, name: definition };
    try {
      const version = conversion.conversionReviewVersions.find((name) => name === 'v1' || name === 'v1beta1');
      if (version === undefined) throw new ConversionFailure('no supported conversion review versions');
      const uid = this.host.ids.uuid();
      const review = {
        kind: 'ConversionReview',
        apiVersion: `apiextensions.k8s.io/${version}`,
        request: { uid, desiredAPIVersion, objects },
        response: { uid: '', convertedObjects: null, result: { metadata: {} } },
      };
      const { clientConfig } = conversion;
      const answer = await this.client.call({ owner, clientConfig, review, timeout: callTimeout });
      this.calls?.responded(owner, '');
      return inRelease(release, () => convertedObjects(answer, { version, uid, desiredAPIVersion, objects }));
    } catch (error) {
      if (error instanceof WebhookCallError) this.calls?.failed(owner, '', definition, error);
      if (error instanceof ConversionFailure || error instanceof WebhookCallError) {
        throw unknownFailure(`conversion webhook for ${kindText(first ?? {})} ${failureText(error)}`);
      }
      throw error;
    }
  }
}

function failureText(error: Error): string {
  return error instanceof WebhookCallError ? `failed: ${error.message}` : error.message;
}
