import {
  canonicalJson,
  deepEqual,
  type FieldError,
  forbidden,
  forbiddenField,
  invalid,
  ResourceClaim,
  ResourceClaimTemplate,
  type resourceV1,
} from '@orrery/api';
import { runTask } from '@orrery/runtime';
import type { UserInfo } from '../../authentication/user-info.ts';
import type { Authorizer } from '../../authorization/authorizer.ts';
import { resourceAttributes } from '../../request-info/resource-attributes.ts';
import type { AdmissionPlugin } from '../admission.ts';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import type { AdmissionReader } from '../admission-reader.ts';

type DeviceStatus = resourceV1.AllocatedDeviceStatus;

const adminLabel = 'resource.kubernetes.io/admin-access';
const nodeNameExtra = 'authentication.kubernetes.io/node-name';

/**
 * Devices are looked at by administrators' namespaces only, and given to claims by those who may bind them. What a driver tells of its devices is its own affair, and that
 * of a node's driver the affair of that node.
 */
export class DeviceGuard implements AdmissionPlugin {
  readonly name = 'ResourceClaimPermissions';
  readonly about: AdmissionPlugin['about'] = [ResourceClaim, ResourceClaimTemplate];

  constructor(
    private readonly reader: AdmissionReader,
    private readonly authorizer: Pick<Authorizer, 'refusal'>,
  ) {}

  async validate(attributes: AdmissionAttributes): Promise<void> {
    const findings = await this.findings(attributes);
    const { info, object, name } = attributes;
    if (findings.length > 0) throw invalid(info, object?.metadata.name ?? name, findings);
  }

  private async findings(attributes: AdmissionAttributes): Promise<FieldError[]> {
    const { operation, subresource, object, old, info } = attributes;
    if (operation === 'CREATE') {
      const { spec } = object as ResourceClaim | ResourceClaimTemplate;
      const { devices } = info.resource === 'resourceclaims' ? (spec as ResourceClaim['spec']) : specOf(spec);
      const requests = devices?.requests?.map(({ exactly }) => exactly) ?? [];
      return this.adminFindings(attributes, requests, 'spec.devices.requests');
    }
    if (operation !== 'UPDATE' || subresource !== 'status') return [];
    const [after, before] = [(object as ResourceClaim).status, (old as ResourceClaim).status];
    const results = before.allocation ? [] : (after.allocation?.devices?.results ?? []);
    return [
      ...(await this.adminFindings(attributes, results, 'status.allocation.devices.results')),
      ...(await this.bindingFindings(attributes, after, before)),
      ...(after.allocation ? await this.driverFindings(attributes, after, before.devices ?? []) : []),
    ];
  }

  private async adminFindings(
    { namespace }: AdmissionAttributes,
    requests: readonly ({ readonly adminAccess?: boolean } | undefined)[],
    path: string,
  ): Promise<FieldError[]> {
    const index = requests.findIndex((request) => request?.adminAccess === true);
    if (index < 0) return [];
    const { labels } = (await runTask(this.reader.namespace(namespace))).metadata;
    if (labels?.[adminLabel] === 'true') return [];
    const text = `admin access to devices requires the \`${adminLabel}: true\` label on the containing namespace`;
    return [forbiddenField(`${path}[${index}].adminAccess`, text)];
  }

  private async bindingFindings(
    attributes: AdmissionAttributes,
    after: ResourceClaim['status'],
    before: ResourceClaim['status'],
  ): Promise<FieldError[]> {
    const isSame =
      deepEqual(after.allocation, before.allocation) && deepEqual(after.reservedFor ?? [], before.reservedFor ?? []);
    if (isSame) return [];
    const verb = verbOf(attributes);
    const refusal = await this.refusal(attributes.user, { verb, subresource: 'binding' });
    if (refusal === undefined) return [];
    const head = 'changing status.allocation or status.reservedFor requires resource="resourceclaims/binding"';
    return [forbiddenField('status.allocation', `${head}, verb="${verb}" permission: ${refusal}`)];
  }

  private async driverFindings(
    attributes: AdmissionAttributes,
    after: ResourceClaim['status'],
    before: readonly DeviceStatus[],
  ): Promise<FieldError[]> {
    const { user, namespace } = attributes;
    const node = nodeOf(after);
    const isOnNode = node !== undefined && user.extra?.[nodeNameExtra]?.join() === node;
    const verb = verbOf(attributes);
    const verbs = [...(isOnNode ? [`associated-node:${verb}`] : []), `arbitrary-node:${verb}`];
    const findings: FieldError[] = [];
    for (const name of changedDrivers(after.devices ?? [], before)) {
      const refusals = await Promise.all(
        verbs.map((one) => this.refusal(user, { verb: one, subresource: 'driver', namespace, name })),
      );
      if (refusals.includes(undefined)) continue;
      const head = `changing status.devices requires resource="resourceclaims/driver", verb="[${verbs.join(' ')}]"`;
      findings.push(forbiddenField('status.devices', `${head} permission: ${refusals[0]}`));
    }
    return findings;
  }

  private async refusal(user: UserInfo, asked: Parameters<typeof resourceAttributes>[0]): Promise<string | undefined> {
    const resource = { group: ResourceClaim.group, resource: ResourceClaim.resource };
    const refusal = await this.authorizer.refusal(user, resourceAttributes({ ...resource, version: '*', ...asked }));
    return refusal && forbidden(resource, asked.name ?? '', refusal).message;
  }
}

function specOf(spec: ResourceClaimTemplate['spec'] | ResourceClaim['spec']): ResourceClaim['spec'] {
  return 'spec' in spec ? spec.spec : {};
}

function verbOf({ verb }: AdmissionAttributes): string {
  return verb === 'patch' ? 'patch' : 'update';
}

/** The only node where the devices of the claim can be used. */
function nodeOf({ allocation }: ResourceClaim['status']): string | undefined {
  const [term, ...others] = allocation?.nodeSelector?.nodeSelectorTerms ?? [];
  const [field, ...more] = term?.matchFields ?? [];
  const isOnly = others.length === 0 && more.length === 0 && !term?.matchExpressions?.length;
  const { key, operator, values = [] } = field ?? { key: '', operator: '' };
  return isOnly && key === 'metadata.name' && operator === 'In' && values.length === 1 ? values[0] : undefined;
}

function changedDrivers(after: readonly DeviceStatus[], before: readonly DeviceStatus[]): Set<string> {
  const notIn = (list: readonly DeviceStatus[]) => {
    const texts = new Set(list.map(canonicalJson));
    return (one: DeviceStatus) => !texts.has(canonicalJson(one));
  };
  const changed = [...after.filter(notIn(before)), ...before.filter(notIn(after))];
  return new Set(changed.map(({ driver }) => driver));
}
