import { copyJson, Pod, ServiceAccount, secretNamesOf } from '@orrery/api';
import { awaited, type Host, type Task } from '@orrery/runtime';
import type { AdmissionPlugin } from '../admission.ts';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import { admissionForbidden } from '../admission-forbidden.ts';
import type { AdmissionReader } from '../admission-reader.ts';
import { isAbout, newObjectOf } from '../admission-subject.ts';
import { unusableName } from '../unusable-name.ts';
import { unlistedSecret, unlistedSecretOfEphemeral } from './secret-references.ts';
import { mountToken } from './service-account-token-volume.ts';

const defaultAccount = 'default';
const mirrorAnnotation = 'kubernetes.io/config.mirror';
const enforceAnnotation = 'kubernetes.io/enforce-mountable-secrets';
/** What Go's ParseBool takes for true. */
const truths: ReadonlySet<string | undefined> = new Set(['1', 't', 'T', 'true', 'TRUE', 'True']);
/** A new namespace gets its account a moment after it was made: how often and how long that is waited for. */
const attemptsMax = 10;
const pauseMs = 100;

/** Gives each pod a service account that exists, its token and its image pull secrets. */
export class ServiceAccountAdmission implements AdmissionPlugin {
  readonly name = 'ServiceAccount';
  readonly about: AdmissionPlugin['about'] = [Pod];

  constructor(
    private readonly reader: AdmissionReader,
    private readonly host: Pick<Host, 'timers' | 'ids'>,
  ) {}

  *admit(attributes: AdmissionAttributes): Task<void> {
    const pod = newObjectOf(attributes, Pod);
    if (pod === undefined || isMirror(pod)) return;
    pod.spec.serviceAccountName ||= pod.spec.serviceAccount || defaultAccount;
    pod.spec.serviceAccount = pod.spec.serviceAccountName;
    const account = yield* this.account(attributes, pod.spec.serviceAccountName);
    const automount = pod.spec.automountServiceAccountToken ?? account.automountServiceAccountToken ?? true;
    if (automount) mountToken(pod, () => `kube-api-access-${this.host.ids.suffix(5)}`);
    if (!pod.spec.imagePullSecrets?.length && account.imagePullSecrets?.length) {
      pod.spec.imagePullSecrets = copyJson(account.imagePullSecrets);
    }
  }

  *validate(attributes: AdmissionAttributes): Task<void> {
    const pod = newObjectOf(attributes, Pod);
    const refuse = (detail: string | undefined) => {
      if (detail !== undefined) throw admissionForbidden(attributes, detail);
    };
    if (pod === undefined) {
      if (isNewEphemeralContainer(attributes)) refuse(yield* this.ephemeralProblem(attributes));
      return;
    }
    if (isMirror(pod)) {
      refuse(mirrorProblem(pod));
      return;
    }
    const account = yield* this.accountOf(attributes, pod);
    if (enforcesSecrets(account)) refuse(unlistedSecret(pod, account));
  }

  private *ephemeralProblem(attributes: AdmissionAttributes): Task<string | undefined> {
    const pod = attributes.object as Pod;
    const account = yield* awaited(this.accountOf(attributes, pod));
    return enforcesSecrets(account) ? unlistedSecretOfEphemeral(pod, account) : undefined;
  }

  private accountOf(attributes: AdmissionAttributes, { metadata, spec }: Pod): Task<ServiceAccount> {
    if (spec.serviceAccountName) return this.account(attributes, spec.serviceAccountName);
    const pod = `${attributes.namespace}/${metadata.name ?? ''}`;
    throw admissionForbidden(attributes, `no service account specified for pod ${pod}`);
  }

  private *account(attributes: AdmissionAttributes, name: string): Task<ServiceAccount> {
    const { namespace } = attributes;
    const attempts = name === defaultAccount ? attemptsMax : 1;
    for (let attempt = 1; attempt <= attempts; attempt += 1) {
      const found = yield* awaited(this.reader.find(ServiceAccount, namespace, name));
      if (found !== undefined) return found;
      if (attempt < attempts) yield* awaited(this.host.timers.sleep(pauseMs));
    }
    const cause = unusableName(name) ?? `serviceaccount ${JSON.stringify(name)} not found`;
    throw admissionForbidden(attributes, `error looking up service account ${namespace}/${name}: ${cause}`);
  }
}

function isMirror({ metadata }: Pod): boolean {
  return metadata.annotations?.[mirrorAnnotation] !== undefined;
}

function isNewEphemeralContainer(attributes: AdmissionAttributes): boolean {
  const { operation, subresource } = attributes;
  return isAbout(attributes, Pod) && operation === 'UPDATE' && subresource === 'ephemeralcontainers';
}

function enforcesSecrets({ metadata }: ServiceAccount): boolean {
  return truths.has(metadata.annotations?.[enforceAnnotation]);
}

/** A kubelet's image of a pod from its disk has no access to anything of the API. */
function mirrorProblem(pod: Pod): string | undefined {
  if ((pod.spec.serviceAccountName ?? '') !== '') return 'a mirror pod may not reference service accounts';
  if (secretNamesOf(pod.spec).length > 0) return 'a mirror pod may not reference secrets';
  const projectsToken = (pod.spec.volumes ?? []).some(({ projected }) =>
    projected?.sources?.some(({ serviceAccountToken }) => serviceAccountToken !== undefined),
  );
  return projectsToken ? 'a mirror pod may not use ServiceAccountToken volume projections' : undefined;
}
