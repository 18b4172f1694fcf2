import { notFound, Pod, type TokenRequestSpec } from '@orrery/api';
import { awaited, type Task } from '@orrery/runtime';
import type { Authorizer } from '../../authorization/authorizer.ts';
import { resourceAttributes } from '../../request-info/resource-attributes.ts';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import type { AdmissionReader } from '../admission-reader.ts';
import { VolumeAudiences } from './volume-audiences.ts';

const audienceVerb = 'request-serviceaccounts-token-audience';

/** A kubelet gets tokens of service accounts for the pods on its node, and for audiences that those pods name. */
export class NodeTokens {
  private readonly audiences: VolumeAudiences;

  constructor(
    private readonly reader: Pick<AdmissionReader, 'find'>,
    private readonly authorizer: Pick<Authorizer, 'decide'>,
  ) {
    this.audiences = new VolumeAudiences(reader);
  }

  *problem(attributes: AdmissionAttributes, node: string): Task<string | undefined> {
    const { operation, subresource, namespace, object } = attributes;
    if (operation !== 'CREATE' || subresource !== 'token') return undefined;
    const { spec = {} } = object as { readonly spec?: Partial<TokenRequestSpec> };
    const { apiVersion, kind, name, uid } = spec.boundObjectRef ?? {};
    if (apiVersion !== 'v1' || kind !== 'Pod' || !name) return 'node requested token not bound to a pod';
    if (!uid) return 'node requested token with a pod binding without a uid';
    const pod = yield* awaited(this.reader.find(Pod, namespace, name));
    if (pod === undefined) throw notFound({ group: '', resource: 'pod' }, name);
    if (uid !== pod.metadata.uid) {
      return `the UID in the bound object reference (${uid}) does not match the UID in record. The object might have been deleted and then recreated`;
    }
    if (pod.spec.nodeName !== node) return 'node requested token bound to a pod scheduled on a different node';
    return yield* this.audienceProblem(attributes, pod, spec.audiences ?? []);
  }

  private *audienceProblem(
    attributes: AdmissionAttributes,
    pod: Pod,
    audiences: readonly string[],
  ): Task<string | undefined> {
    if (audiences.length > 1) return 'node may only request 0 or 1 audiences';
    const audience = audiences[0] ?? '';
    const { isNamed, problems } = yield* awaited(this.audiences.look(pod, audience));
    if (isNamed) return undefined;
    if (problems.length > 0) return `error validating audience ${JSON.stringify(audience)}: ${aggregated(problems)}`;
    if (yield* awaited(this.isAllowed(attributes, audience))) return undefined;
    return `audience ${JSON.stringify(audience)} not found in pod spec volume, ${attributes.user.name} is not authorized to request tokens for this audience`;
  }

  /** The audience stands for the resource, the service account for its name: `*` allows all. */
  private async isAllowed({ user, namespace, name }: AdmissionAttributes, audience: string): Promise<boolean> {
    const asked = { verb: audienceVerb, version: 'v1', resource: audience, namespace, name };
    const { verdict } = await this.authorizer.decide(user, resourceAttributes(asked));
    return verdict === 'allow';
  }
}

/** As upstream prints several errors: each once. */
function aggregated(problems: readonly string[]): string {
  const distinct = [...new Set(problems)];
  return distinct.length === 1 ? (distinct[0] ?? '') : `[${distinct.join(', ')}]`;
}
