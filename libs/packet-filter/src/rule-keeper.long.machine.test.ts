import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { systemProcesses } from '@orrery/runtime';
import { IptablesPacketFilter } from './iptables-packet-filter.ts';
import { RuleKeeper } from './rule-keeper.ts';

const namespace = `rule-keeper-${process.pid}`;
const filter = new IptablesPacketFilter(systemProcesses, ['ip', 'netns', 'exec', namespace]);
const newKeeper = () =>
  new RuleKeeper(filter, (chain) => chain.startsWith('OUR-'), [
    { table: 'filter', chain: 'INPUT', rule: ['-j', 'OUR-A'] },
  ]);

/** One rule in each chain, with this target. */
function rules(targets: Record<string, string>): string {
  const lines = Object.entries(targets).map(([chain, target]) => `:${chain} - [0:0]\n-A ${chain} -j ${target}\n`);
  return `*filter\n${lines.join('')}COMMIT\n`;
}

const inKernel = async () => (await filter.save()).match(/(?<=^-A ).*/gm)?.sort();

describe('a RuleKeeper', () => {
  const both = rules({ 'OUR-A': 'DROP', 'OUR-B': 'DROP' });
  const bothInKernel = ['INPUT -j OUR-A', 'OUR-A -j DROP', 'OUR-B -j DROP'];
  let keeper: RuleKeeper;

  beforeEach(async () => {
    await systemProcesses.run('ip', ['netns', 'add', namespace]);
    keeper = newKeeper();
    await keeper.write(both);
  });
  afterEach(() => systemProcesses.run('ip', ['netns', 'del', namespace]));

  it('writes only the chains that have changed', async () => {
    await filter.restore(rules({ 'OUR-B': 'RETURN' }));
    await keeper.write(rules({ 'OUR-A': 'ACCEPT', 'OUR-B': 'DROP' }));
    expect(await inKernel()).toEqual(['INPUT -j OUR-A', 'OUR-A -j ACCEPT', 'OUR-B -j RETURN']);
  });

  it('puts back a jump, a rule and a chain that were removed', async () => {
    await filter.restore('*filter\n-F\n-X OUR-B\nCOMMIT\n');
    keeper.doubt();
    await keeper.write(both);
    expect(await inKernel()).toEqual(bothInKernel);
  });

  it('reads all rules back on a suspicion only if a jump is missing', async () => {
    const suspect = async (change: string) => {
      await filter.restore(change);
      keeper.suspect();
      await keeper.commit();
    };
    await suspect('');
    await suspect('*filter\n-F OUR-B\nCOMMIT\n');
    expect(await inKernel()).toEqual(['INPUT -j OUR-A', 'OUR-A -j DROP']);
    await suspect('*filter\n-F\nCOMMIT\n');
    expect(await inKernel()).toEqual(bothInKernel);
  });

  it('does not trust a jump that it may have added after a flush', async () => {
    await filter.restore('*filter\n-F OUR-A\n-F OUR-B\nCOMMIT\n');
    keeper.suspect();
    await keeper.commit();
    expect(await inKernel()).toEqual(bothInKernel);
  });

  it('writes and removes a large part beside the others', async () => {
    keeper.set('large', rules(Object.fromEntries(Array.from({ length: 600 }, (_, index) => [`OUR-${index}`, 'DROP']))));
    await keeper.commit();
    expect(await inKernel()).toHaveLength(603);
    keeper.set('large', '');
    await keeper.commit();
    expect(await inKernel()).toEqual(bothInKernel);
  });

  it('leaves the old rules when new ones are refused', async () => {
    await expect(keeper.write(rules({ 'OUR-A': 'ACCEPT', 'OUR-B': 'NOWHERE' }))).rejects.toThrow('iptables-restore');
    expect(await inKernel()).toEqual(bothInKernel);
  });

  it("removes what an earlier one has left, and nobody else's", async () => {
    await filter.restore(rules({ THEIRS: 'DROP' }));
    await newKeeper().write('');
    expect(await inKernel()).toEqual(['THEIRS -j DROP']);
  });
});
