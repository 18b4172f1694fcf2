import { type ApiObject, keyOf, keyText, type ResourceType } from '@orrery/api/objects';
import type { Milliseconds } from '@orrery/runtime';
import type { Certificate } from './cert-manager-kinds.ts';
import { fieldManager, type Pass } from './pass.ts';
import { certificateNameAnnotation } from './plan-secret.ts';
import { distinct, encodeBundle, readBundle } from './secret-contents.ts';
import { secretKey } from './sync-certificate.ts';

/** Earlier certificates in a `caBundle`; beyond that the oldest go. */
const bundleSizeMax = 64;

interface BundleHolder {
  caBundle?: string;
}

/** A webhook configuration, a CRD or an APIService. */
interface Injectable extends ApiObject {
  webhooks?: { clientConfig: BundleHolder }[];
  spec?: BundleHolder & { conversion?: { webhook?: { clientConfig?: BundleHolder } } };
}

interface CaSources {
  readonly certificates: readonly Certificate[];
  /** PEM. */
  readonly clusterCa: string;
}

/** Does the work of cert-manager's CA injector on the annotated objects of one resource. */
export async function injectCas(pass: Pass, type: ResourceType<ApiObject>, sources: CaSources): Promise<void> {
  for (const listed of (await pass.api.list(type, { metadataOnly: true })).items) {
    const { annotations = {}, deletionTimestamp } = listed.metadata;
    if (deletionTimestamp || !Object.keys(annotations).some((key) => key.startsWith('cert-manager.io/inject-')))
      continue;
    const object = await pass.api.get(type, keyOf(listed));
    const ca = object && (await wantedCa(pass, object, sources));
    const injected = object && ca && withCa(object, ca, pass.realNow);
    if (injected) await pass.attempt(injected, () => pass.api.update(type, injected, { fieldManager }));
  }
}

/** In base64; `undefined` while there is none. */
async function wantedCa(
  pass: Pass,
  object: ApiObject,
  { certificates, clusterCa }: CaSources,
): Promise<string | undefined> {
  const annotation = (name: string) => object.metadata.annotations?.[`cert-manager.io/${name}`];
  const fromSecret = annotation('inject-ca-from-secret');
  const source = fromSecret ?? annotation('inject-ca-from');
  if (source === undefined)
    return annotation('inject-apiserver-ca') === 'true' ? Buffer.from(clusterCa).toString('base64') : undefined;
  const refuse = (why: string) => void pass.warn(object, 'BadConfig', `No CA is injected from "${source}": ${why}`);
  const [namespace, name] = source.split('/');
  if (!namespace || !name) return refuse('it must be NAMESPACE/NAME');
  if (fromSecret !== undefined) {
    const secret = await pass.secret({ namespace, name });
    const consent = 'cert-manager.io/allow-direct-injection';
    if (secret && secret.metadata.annotations?.[consent] !== 'true')
      return refuse(`the Secret lacks the annotation ${consent}=true`);
    return secret?.data?.['ca.crt'];
  }
  const certificate = certificates.find((one) => keyText(keyOf(one)) === source);
  const secret = certificate && (await pass.secret(secretKey(certificate)));
  return secret?.metadata.annotations?.[certificateNameAnnotation] === name ? secret.data?.['ca.crt'] : undefined;
}

/** `undefined` where nothing changes. Earlier CAs stay until they expire, since a server may not have loaded its new certificate yet. */
function withCa(object: Injectable, ca: string, now: Milliseconds): Injectable | undefined {
  const copy = structuredClone(object);
  const { kind, webhooks, spec } = copy;
  const holders = webhooks?.map(({ clientConfig }) => clientConfig) ?? [
    kind === 'APIService' ? spec : spec?.conversion?.webhook?.clientConfig,
  ];
  const added = readBundle(ca);
  let isChanged = false;
  for (const holder of holders) {
    if (holder === undefined) continue;
    const earlier = readBundle(holder.caBundle).filter(({ raw }) => !added.some((one) => one.raw.equals(raw)));
    const valid = distinct([...earlier.slice(-bundleSizeMax), ...added]).filter(
      (one) => one.validToDate.getTime() >= now,
    );
    const bundle = added.length > 0 ? encodeBundle(valid) : ca;
    isChanged ||= bundle !== (holder.caBundle ?? '');
    holder.caBundle = bundle;
  }
  return isChanged ? copy : undefined;
}
