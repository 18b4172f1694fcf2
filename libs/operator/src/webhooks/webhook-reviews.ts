import { type ApiObject, apiVersionOf, copyJson, isRecord, keyOf, keyText } from '@orrery/api/objects';
import type { ApiClient } from '@orrery/client';
import { errorMessage, type Logger } from '@orrery/runtime';
import { createPatch } from 'rfc6902';
import { isFinalizerRemoval } from './finalizer-removal.ts';
import {
  type AdmissionHooks,
  type AdmissionRequest,
  admissionPath,
  type ConversionHooks,
  conversionPath,
  type Operation,
  webhookSettingsOf,
} from './webhook.ts';

interface AdmissionQuestion {
  readonly operation: Operation;
  readonly object?: ApiObject | null;
  readonly oldObject?: ApiObject | null;
  readonly userInfo: AdmissionRequest['user'];
}

interface ConversionQuestion {
  readonly desiredAPIVersion: string;
  readonly objects: readonly ApiObject[];
}

/** Answers the API server's AdmissionReviews and ConversionReviews from an operator's webhooks, however they have travelled. */
export class WebhookReviews {
  private readonly routes = new Map<string, (question: never) => object | Promise<object>>();
  /** By kind and `apiVersion` of the version that is not stored. */
  private readonly conversions = new Map<string, ConversionHooks>();

  /** `webhooks`: decorated classes, or instances of such. */
  constructor(
    webhooks: readonly object[],
    private readonly api: ApiClient,
    private readonly logger: Logger,
  ) {
    for (const webhook of webhooks) {
      const settings = webhookSettingsOf(webhook);
      const instance: object = typeof webhook === 'function' ? Reflect.construct(webhook, []) : webhook;
      if (settings.does === 'conversion') {
        this.conversions.set(`${settings.other.kind} ${apiVersionOf(settings.other)}`, instance as ConversionHooks);
        this.routes.set(conversionPath, (question) => this.convert(question));
        continue;
      }
      for (const method of settings.methods) {
        this.routes.set(admissionPath(method, settings), (question) => this.admit(instance, method, question));
      }
    }
  }

  /** The review with its response. Rejects where `path` is no webhook's, or `review` is none. */
  async answer(path: string, review: unknown): Promise<Record<string, unknown>> {
    const route = this.routes.get(path);
    if (route === undefined) throw new Error(`no webhook is at ${path}: apply the operator's manifests again`);
    if (!isRecord(review) || !isRecord(review.request)) throw new Error('the body is no review with a request');
    const { apiVersion, kind, request } = review;
    return { apiVersion, kind, response: { uid: request.uid, ...(await route(request as never)) } };
  }

  private async admit(
    hooks: AdmissionHooks,
    method: keyof AdmissionHooks,
    question: AdmissionQuestion,
  ): Promise<object> {
    const { operation, userInfo: user } = question;
    const old = question.oldObject ?? undefined;
    const original = question.object ?? old;
    if (original === undefined) throw new Error('the review holds no object');
    if (method === 'mutate' && operation === 'DELETE') return { allowed: true };
    if (operation === 'UPDATE' && old && isFinalizerRemoval(old, original)) return { allowed: true };
    const object = copyJson(original);
    const warnings: string[] = [];
    try {
      await hooks[method]?.(object, { operation, old, user, api: this.api, warn: (text) => void warnings.push(text) });
    } catch (error) {
      if (error instanceof TypeError || error instanceof ReferenceError) {
        this.logger.error('webhook failed', { webhook: hooks.constructor.name, key: keyText(keyOf(original)), error });
      }
      return { allowed: false, warnings, status: { code: 403, reason: 'Forbidden', message: errorMessage(error) } };
    }
    // Through JSON, so that a field that was set to undefined is removed.
    const patch = method === 'mutate' ? createPatch(original, JSON.parse(JSON.stringify(object))) : [];
    if (patch.length === 0) return { allowed: true, warnings };
    return {
      allowed: true,
      warnings,
      patchType: 'JSONPatch',
      patch: Buffer.from(JSON.stringify(patch)).toString('base64'),
    };
  }

  private convert({ objects, desiredAPIVersion }: ConversionQuestion): object {
    try {
      const convertedObjects = objects.map((object) => this.converted(object, desiredAPIVersion));
      return { result: { status: 'Success' }, convertedObjects };
    } catch (error) {
      this.logger.error('conversion failed', { to: desiredAPIVersion, error });
      return { result: { status: 'Failure', message: errorMessage(error) } };
    }
  }

  /** By way of the stored version. A version without a conversion has the fields of that one. */
  private converted(object: ApiObject, apiVersion: string): ApiObject {
    const hooksOf = (version: string) => this.conversions.get(`${object.kind} ${version}`);
    const stored = withParts(object, hooksOf(object.apiVersion)?.toStored(object));
    return { ...withParts(stored, hooksOf(apiVersion)?.fromStored(stored)), apiVersion };
  }
}

function withParts(object: ApiObject, parts: { readonly metadata?: object } | undefined): ApiObject {
  return { ...object, ...parts, metadata: { ...object.metadata, ...parts?.metadata } };
}
