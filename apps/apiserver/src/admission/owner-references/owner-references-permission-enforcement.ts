import { type ApiObject, CustomResourceDefinition, type ResourceInfo, ResourceTable } from '@orrery/api';
import { definedResources } from '@orrery/custom-resource';
import type { Decision } from '../../authorization/authorization-mode.ts';
import type { Authorizer } from '../../authorization/authorizer.ts';
import { resourceAttributes } from '../../request-info/resource-attributes.ts';
import type { AdmissionPlugin } from '../admission.ts';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import { admissionForbidden } from '../admission-forbidden.ts';
import type { AdmissionReader } from '../admission-reader.ts';
import { changesOwners, newBlockingOwners } from './owner-reference-changes.ts';

type Asked = Parameters<typeof resourceAttributes>[0];
type OwnerReference = ReturnType<typeof newBlockingOwners>[number];

/**
 * An object goes with its owners, and may keep them from going. So who changes its owners must be allowed to delete it, and who has it block an owner
 * must be allowed to set the owner's finalizers.
 */
export class OwnerReferencesPermissionEnforcement implements AdmissionPlugin {
  readonly name = 'OwnerReferencesPermissionEnforcement';

  constructor(
    private readonly reader: Pick<AdmissionReader, 'list'>,
    private readonly authorizer: Pick<Authorizer, 'decide'>,
  ) {}

  validate(attributes: AdmissionAttributes): void | Promise<void> {
    const { operation, object, old } = attributes;
    if (object === undefined || (operation !== 'CREATE' && operation !== 'UPDATE')) return;
    if (!isPodStatus(attributes) && changesOwners(object, old)) return this.check(attributes, object);
  }

  private async check(attributes: AdmissionAttributes, object: ApiObject): Promise<void> {
    // Who creates an object could as well have left it alone.
    if (attributes.operation === 'UPDATE') await this.checkDeletion(attributes);
    await this.checkBlocking(attributes, object);
  }

  private async checkDeletion(attributes: AdmissionAttributes): Promise<void> {
    const { group, version, resource } = attributes.requested;
    const { subresource, namespace, name } = attributes;
    const asked = { verb: 'delete', group, version, resource, subresource, namespace, name };
    const { verdict, reason } = await this.ask(attributes, asked);
    if (verdict === 'allow') return;
    throw admissionForbidden(attributes, `cannot set an ownerRef on a resource you can't delete: ${reason}, <nil>`);
  }

  private async checkBlocking(attributes: AdmissionAttributes, object: ApiObject): Promise<void> {
    const owners = newBlockingOwners(object, attributes.old);
    if (owners.length === 0) return;
    const anything = { group: '*', version: '*', resource: '*', name: '*' };
    if ((await this.askFinalizers(attributes, anything)).verdict === 'allow') return;
    for (const owner of owners) {
      const { group, version, resource, namespaced } = this.resourceOf(attributes, owner);
      const namespace = namespaced ? attributes.namespace : '';
      const asked = { group, version, resource, namespace, name: owner.name };
      const { verdict, reason } = await this.askFinalizers(attributes, asked);
      if (verdict === 'allow') continue;
      throw admissionForbidden(
        attributes,
        `cannot set blockOwnerDeletion if an ownerReference refers to a resource you can't set finalizers on: ${reason}, <nil>`,
      );
    }
  }

  private askFinalizers(attributes: AdmissionAttributes, asked: Asked): Decision | Promise<Decision> {
    return this.ask(attributes, { ...asked, verb: 'update', subresource: 'finalizers' });
  }

  private ask({ user }: AdmissionAttributes, asked: Asked): Decision | Promise<Decision> {
    return this.authorizer.decide(user, resourceAttributes(asked));
  }

  private resourceOf(attributes: AdmissionAttributes, { apiVersion, kind }: OwnerReference): ResourceInfo {
    const [version = '', group = ''] = apiVersion.split('/').reverse();
    const found =
      ResourceTable.ofAnyVersion().byKind(group, version, kind) ?? this.customResource(group, version, kind);
    if (found !== undefined) return found;
    const reason = `no matches for kind ${JSON.stringify(kind)} in version ${JSON.stringify(apiVersion)}`;
    throw admissionForbidden(
      attributes,
      `cannot set blockOwnerDeletion in this case because cannot find RESTMapping for APIVersion ${apiVersion} Kind ${kind}: ${reason}`,
    );
  }

  private customResource(group: string, version: string, kind: string): ResourceInfo | undefined {
    return this.reader
      .list(CustomResourceDefinition)
      .filter(({ spec }) => spec.group === group && spec.names.kind === kind)
      .flatMap((definition) => definedResources(definition))
      .find((info) => info.version === version);
  }
}

/** Old kubelets garble owners there, and nothing that they send of them is kept. */
function isPodStatus({ info, subresource }: AdmissionAttributes): boolean {
  return info.group === '' && info.resource === 'pods' && subresource === 'status';
}
