import {
  type ApiObject,
  badRequest,
  conflict,
  internal,
  invalid,
  invalidValue,
  Node,
  notFound,
  Pod,
  parseApiVersion,
  type ResourceInfo,
  type ResourceTable,
  releaseOf,
  storageKey,
  type TokenRequestSpec,
} from '@orrery/api';
import { readObjectFacts } from '@orrery/registry-log';
import { awaited, type Eventually, errorMessage, formatTime, type Host, type Task } from '@orrery/runtime';
import type { AdmissionChain } from '../admission/admission.ts';
import type { ExternalSigner } from '../authentication/service-account/external-signer.driver.ts';
import { tokenLife } from '../authentication/service-account/token-life.ts';
import type {
  BoundReference,
  ServiceAccountTokens,
  TokenSubject,
} from '../authentication/service-account-tokens.driver.ts';
import type { ObjectCache } from '../cache/object-cache.ts';
import { type ApiResponse, jsonResponse } from '../http/api-response.ts';
import { negotiate } from '../negotiation/accept.ts';
import { decodeBody } from '../negotiation/request-body.ts';
import { checkNameParameter } from '../registry/name-parameter.ts';
import type { ObjectDecoder } from '../registry/object-decoder.ts';
import type { ObjectReader } from '../registry/object-reader.ts';
import type { ResourceContext } from '../registry/resource-context.ts';
import { checkWriteOptions } from '../registry/write-options.ts';
import { completePosted, creationAttributes } from './posted-object.ts';

const kind = { group: 'authentication.k8s.io', version: 'v1', kind: 'TokenRequest' };
const lifeSecondsMin = 600;
const lifeSecondsMax = 2 ** 32;
const lifeSecondsDefault = 3_600;

type Asked = ApiObject & { readonly spec: Partial<TokenRequestSpec> };

/** `serviceaccounts/token`: a token for a service account, if wanted bound to a pod, node or secret. */
export class TokenRequestHandler {
  constructor(
    private readonly reader: ObjectReader,
    private readonly cache: ObjectCache,
    private readonly table: ResourceTable,
    private readonly decoder: ObjectDecoder,
    private readonly tokens: ServiceAccountTokens,
    private readonly admission: AdmissionChain,
    private readonly host: Pick<Host, 'clock' | 'real'>,
    private readonly signer: ExternalSigner | undefined,
  ) {}

  *handle(context: ResourceContext): Task<ApiResponse> {
    const { request, target } = context;
    const asked = this.decode(context);
    const attributes = creationAttributes(context, asked);
    yield* this.admission.admit(attributes);
    if (asked.metadata.name && asked.metadata.name !== target.name)
      throw invalid(kind, target.name, [
        invalidValue('metadata.name', asked.metadata.name, 'must match the service account name if specified'),
      ]);
    const account = (yield* awaited(this.reader.get(context))).object;
    const { metadata, spec } = asked;
    const life = spec.expirationSeconds ?? lifeSecondsDefault;
    checkAccountUid(context, metadata.uid, account.metadata.uid);
    checkLife(life);
    const { name, uid } = account.metadata;
    Object.assign(metadata, { name, uid, creationTimestamp: formatTime(this.host.clock.now()) });
    yield* this.admission.validate(attributes);
    const subject: TokenSubject = {
      namespace: target.namespace,
      serviceAccount: { name, uid },
      ...this.bound(spec.boundObjectRef, target.namespace, account.metadata.name),
    };
    const audiences = spec.audiences?.length ? spec.audiences : [this.tokens.issuer];
    const { toldSeconds, lifeSeconds, warnAfterSeconds, warnings } = tokenLife({
      expirationSeconds: life,
      isPodBound: subject.pod !== undefined,
      audiences,
      apiAudiences: [this.tokens.issuer],
      secondsMax: this.signer?.lifeSecondsMax,
    });
    for (const warning of warnings) context.notes.warn(warning);
    const { token, expiresAtMs } = yield* awaited(this.issue(subject, audiences, lifeSeconds, warnAfterSeconds));
    // Tokens expire in real time, but a kubelet on the bus plans their renewal by the cluster's clock.
    const readsOwnClock = this.host.real === undefined || request.credentials.busUser === undefined;
    const issuedAtMs = readsOwnClock ? expiresAtMs - lifeSeconds * 1000 : this.host.clock.now();
    return jsonResponse(
      {
        kind: 'TokenRequest',
        apiVersion: 'authentication.k8s.io/v1',
        metadata: { ...metadata, creationTimestamp: formatTime(issuedAtMs) },
        spec: {
          audiences,
          expirationSeconds: toldSeconds,
          boundObjectRef: spec.boundObjectRef ?? null,
        },
        status: { token, expirationTimestamp: formatTime(issuedAtMs + toldSeconds * 1000) },
      },
      201,
    );
  }

  private issue(
    ...asked: Parameters<ServiceAccountTokens['issue']>
  ): Eventually<{ token: string; expiresAtMs: number }> {
    if (!this.signer) return this.tokens.issue(...asked);
    const claims = this.tokens.claims(...asked);
    return this.signer.sign(claims).then(
      (token) => ({ token, expiresAtMs: claims.exp * 1000 }),
      (error: unknown) => Promise.reject(internal(`failed to generate token: ${errorMessage(error)}`)),
    );
  }

  private decode(context: ResourceContext): Asked {
    const { request, notes } = context;
    negotiate(request.header('accept'), 'plain');
    checkWriteOptions(context, 'CreateOptions');
    const body = decodeBody(request.body, request.header('content-type'), kind.kind);
    const value = this.decoder.shape(body, kind, 'api.authentication.v1.TokenRequest', context);
    const asked = { ...value, kind: kind.kind, apiVersion: `${kind.group}/${kind.version}` } as Asked;
    asked.spec.expirationSeconds ??= lifeSecondsDefault;
    notes.sent(asked);
    completePosted(context, asked, this.host.clock);
    return asked;
  }

  private bound(
    reference: TokenRequestSpec['boundObjectRef'] | undefined,
    namespace: string,
    account: string,
  ): Pick<TokenSubject, 'pod' | 'node' | 'secret'> {
    if (!reference) return {};
    const { group = '', version = '' } = parseApiVersion(reference.apiVersion ?? '') ?? {};
    switch (group === '' && reference.kind) {
      case 'Pod':
        return this.podBinding(namespace, account, reference);
      case 'Secret':
        return { secret: this.reference('secrets', namespace, reference) };
      case 'Node':
        return { node: this.reference('nodes', '', reference) };
      default:
        throw badRequest(`cannot bind token to object of type ${group}/${version}, Kind=${reference.kind ?? ''}`);
    }
  }

  /** The token names the pod's node as well. */
  private podBinding(
    namespace: string,
    account: string,
    wanted: { name?: string; uid?: string },
  ): Pick<TokenSubject, 'pod' | 'node'> {
    const pod = this.reference('pods', namespace, wanted);
    const info = this.table.mustFind(Pod);
    const found = this.cache.resource('', 'pods').get(storageKey(info, namespace, pod.name))?.object as Pod | undefined;
    if (found?.spec.serviceAccountName !== account) {
      const text = 'to pod running with different serviceaccount name.';
      throw badRequest(`cannot bind token for serviceaccount ${JSON.stringify(account)} ${text}`);
    }
    const { nodeName } = found.spec;
    const node = nodeName && this.cache.resource('', 'nodes').get(storageKey(this.table.mustFind(Node), '', nodeName));
    return { pod, ...(node && { node: { name: nodeName, uid: node.object.metadata.uid } }) };
  }

  private reference(resource: string, namespace: string, wanted: { name?: string; uid?: string }): BoundReference {
    const info = this.table.find('', 'v1', resource) as ResourceInfo;
    const name = wanted.name ?? '';
    checkNameParameter(name);
    const found = this.cache.resource('', resource).get(storageKey(info, namespace, name));
    if (found === undefined) throw notFound(info, name);
    // Each pod begins with a request for its token: parsing all of the pod for it took longer than the signature.
    const { uid } = found.shared?.metadata ?? readObjectFacts(found.bytes, false);
    if (wanted.uid && wanted.uid !== uid) {
      const detail = `the UID in the bound object reference (${wanted.uid}) does not match the UID in record. The object might have been deleted and then recreated`;
      throw conflict({ group: '', resource: info.kind }, name, detail);
    }
    return { name, uid };
  }
}

function checkAccountUid({ info, target }: ResourceContext, wanted: string | undefined, actual: string): void {
  if (!wanted || wanted === actual || !releaseOf(info).has('TokenRequestServiceAccountUIDValidation')) return;
  const detail = `the UID in the token request (${wanted}) does not match the UID of the service account (${actual})`;
  throw conflict({ group: kind.group, resource: kind.kind }, target.name, detail);
}

function checkLife(seconds: number): void {
  if (seconds >= lifeSecondsMin && seconds <= lifeSecondsMax) return;
  const detail = `may not specify a duration ${seconds < lifeSecondsMin ? 'less than 10 minutes' : 'larger than 2^32 seconds'}`;
  throw invalid(kind, '', [invalidValue('spec.expirationSeconds', seconds, detail)]);
}
