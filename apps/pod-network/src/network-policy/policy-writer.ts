import type { Isolation } from '@orrery/api/routing';
import { firstLinesMax, type IpFamily, type PacketFilter, type RuleKeeper } from '@orrery/packet-filter';
import { entryChain, type PolicyPlace, policyKeeper, policyRules } from './policy-rules.ts';

/** Writes the policies' rules of one IP family. One `write` at a time. */
export class PolicyWriter {
  private readonly keeper: RuleKeeper;
  private hasWritten = false;

  constructor(
    private readonly filter: PacketFilter,
    private readonly place: PolicyPlace,
    private readonly family: IpFamily,
  ) {
    this.keeper = policyKeeper(filter);
  }

  doubt(): void {
    this.keeper.doubt();
  }

  suspect(): void {
    this.keeper.suspect();
  }

  /** `undefined` in a cluster without policies. Throws `PacketFilterError`. */
  async write(isolations: readonly Isolation[] | undefined): Promise<void> {
    const { keeper, place, family } = this;
    const rules = isolations ? policyRules(isolations, place, family) : '';
    // After a node's boot there are no old rules that hold while the new ones are written in parts, so isolated pods are closed first.
    if (isolations && (await this.isLongFirstWrite(rules))) {
      const closed = isolations.map((isolation) => ({ ...isolation, allowed: [] }));
      await keeper.write(policyRules(closed, place, family));
    }
    await keeper.write(rules);
    this.hasWritten = true;
  }

  private async isLongFirstWrite(rules: string): Promise<boolean> {
    if (this.hasWritten || rules.split('\n').length <= firstLinesMax) return false;
    return !(await this.filter.chains('mangle')).includes(entryChain);
  }
}
