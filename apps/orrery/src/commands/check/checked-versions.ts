import { chosenVersion, existsIn, isBefore, type KubernetesVersion, kubernetesVersions } from '@orrery/api/basics';
import { UsageError } from '@orrery/cluster/basics';
import { releaseOptions } from '../../options/up-options.ts';

/** `1.33,1.36..1.38`, oldest first; either end of a range may be left out. Throws `UsageError`. */
export function checkedVersions(list = '..'): KubernetesVersion[] {
  const parse = (text: string) => chosenVersion(releaseOptions({ 'kubernetes-version': text }));
  const ranges = list.split(',').map((item) => {
    const ends = item.split('..');
    const [since, until] =
      ends.length === 2 ? ends.map((end) => (end ? parse(end) : undefined)) : [parse(item), parse(item)];
    if (since && until && isBefore(until, since))
      throw new UsageError(`the range ${item} is empty; write ${until}..${since}`);
    return { since, until };
  });
  return kubernetesVersions.filter((version) => ranges.some((range) => existsIn(range, version)));
}
