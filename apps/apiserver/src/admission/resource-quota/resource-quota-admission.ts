import {
  type Amounts,
  type ApiObject,
  type ClaimSurroundings,
  chargeQuota,
  DeviceClass,
  excessOf,
  Pod,
  parseAmounts,
  type QuotaEvaluator,
  type QuotaWrite,
  quotaCovers,
  quotaEvaluatorOf,
  quotaProblem,
  ResourceClaim,
  ResourceQuota,
  unknownFailure,
} from '@orrery/api';
import { awaited, type Clock, runTask, type Task, Turns } from '@orrery/runtime';
import type { ObjectStore } from '../../registry/object-store.ts';
import type { AdmissionPlugin } from '../admission.ts';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import { admissionForbidden } from '../admission-forbidden.ts';
import type { AdmissionReader } from '../admission-reader.ts';
import type { ConfigurablePlugin, PluginConfigurations } from '../plugin-configurations.ts';
import { chargedQuota } from './charged-quota.ts';
import { scopesText, uncoveredResources, uncoveredScopes } from './limited-resources.ts';
import type { LimitedResource } from './resource-quota-configuration.ts';

/** What one quota has been charged with. */
interface Charge {
  readonly name: string;
  readonly amounts: Amounts;
}

/**
 * Charges what a write uses to the quotas of its namespace, and refuses what they do not leave room for. A charge is a conditional write of the
 * quota's status, so that no two writes, through whichever API server, are given the same room. What fails afterwards stays charged until the
 * quota is counted again, as upstream.
 */
export class ResourceQuotaAdmission implements ConfigurablePlugin {
  readonly name = 'ResourceQuota';
  private readonly turns = new Turns();
  private readonly surroundings: ClaimSurroundings = {
    deviceClasses: () => this.reader.list(DeviceClass),
    pod: (namespace, name) => this.reader.cached(Pod, namespace, name),
    claims: (namespace) => this.reader.list(ResourceClaim, namespace),
  };

  constructor(
    private readonly reader: AdmissionReader,
    private readonly objects: ObjectStore,
    private readonly clock: Clock,
    private readonly limited: readonly LimitedResource[] = [],
  ) {}

  configured({ ResourceQuota: configuration }: PluginConfigurations): AdmissionPlugin {
    if (configuration === undefined) return this;
    return new ResourceQuotaAdmission(this.reader, this.objects, this.clock, configuration.limitedResources);
  }

  *validate(attributes: AdmissionAttributes): Task<void> {
    const { info, namespace } = attributes;
    const write = quotaWriteOf(attributes);
    if (write === undefined || namespace === '') return;
    const evaluator = quotaEvaluatorOf(info, this.surroundings);
    if (!evaluator?.handles(write)) return;
    if (this.limited.length === 0 && this.reader.list(ResourceQuota, namespace).length === 0) return;
    // Writes that wait for one another here would otherwise race for the same status again and again.
    yield* awaited(this.turns.take(namespace, () => this.chargeAll(attributes, evaluator, write)));
  }

  private async chargeAll(attributes: AdmissionAttributes, evaluator: QuotaEvaluator, write: QuotaWrite) {
    const quotas = this.reader.list(ResourceQuota, attributes.namespace);
    const covering = quotas.filter((quota) => quotaCovers(quota, evaluator, write));
    for (const quota of covering) {
      const problem = quotaProblem(quota, evaluator, write);
      if (problem !== undefined) throw admissionForbidden(attributes, problem);
    }
    this.checkLimited(attributes, evaluator, write, quotas, covering);
    const charges: Charge[] = [];
    try {
      for (const { metadata } of covering) {
        charges.push(await this.charge(attributes, metadata.name, evaluator, write));
      }
    } catch (error) {
      for (const charge of charges) await this.refund(attributes, charge);
      throw error;
    }
  }

  /** Refuses what nobody may use without a quota that covers it. */
  private checkLimited(
    attributes: AdmissionAttributes,
    evaluator: QuotaEvaluator,
    { object }: QuotaWrite,
    quotas: readonly ResourceQuota[],
    covering: readonly ResourceQuota[],
  ): void {
    const { limited, clock } = this;
    if (limited.length === 0) return;
    const names = uncoveredResources(limited, attributes.info, evaluator, object, covering, clock.now());
    if (names.length > 0) throw admissionForbidden(attributes, `insufficient quota to consume: ${names.join(',')}`);
    const scopes = uncoveredScopes(limited, evaluator, object, quotas);
    if (scopes.length > 0) throw unknownFailure(`insufficient quota to match these scopes: ${scopesText(scopes)}`);
  }

  private async charge(
    attributes: AdmissionAttributes,
    name: string,
    evaluator: QuotaEvaluator,
    write: QuotaWrite,
  ): Promise<Charge> {
    let amounts: Amounts = new Map();
    await this.changeUsed(attributes, name, (quota) => {
      const answer = chargeQuota(quota, evaluator, write, this.clock.now());
      if (answer.kind === 'refused') throw admissionForbidden(attributes, answer.detail);
      if (answer.kind === 'free') return undefined;
      amounts = answer.added;
      return answer.used;
    });
    return { name, amounts };
  }

  private async refund(attributes: AdmissionAttributes, { name, amounts }: Charge): Promise<void> {
    if (amounts.size === 0) return;
    await this.changeUsed(attributes, name, ({ status }) => excessOf(parseAmounts(status.used), amounts));
  }

  private async changeUsed(
    { namespace, dryRun }: AdmissionAttributes,
    name: string,
    usedAfter: (quota: ResourceQuota) => Amounts | undefined,
  ): Promise<void> {
    const address = { stored: this.reader.rowOf(ResourceQuota), namespace, name };
    await runTask(
      this.objects.change(address, { dryRun }, async (current) => {
        const quota = current?.object as ResourceQuota | undefined;
        const used = quota && usedAfter(quota);
        if (quota === undefined || used === undefined) return { kind: 'keep' };
        return { kind: 'put', object: await chargedQuota(address.stored, quota, used, this.clock.now()) };
      }),
    );
  }
}

function quotaWriteOf({ operation, subresource, object, old }: AdmissionAttributes): QuotaWrite | undefined {
  if (object === undefined || (operation !== 'CREATE' && operation !== 'UPDATE')) return undefined;
  return { operation, subresource, object: object as ApiObject, ...(old !== undefined && { old }) };
}
