import { hostChecks, problemAndFix } from '../../host/host-checks.ts';
import type { HostFacts, RootlessFacts } from '../../host/host-facts.ts';
import { inPlaceOfRoot, rootlessChecks } from '../../host/rootless-checks.ts';

/** Root maps its own IDs. */
const checksOfUsers = ['subordinate-ids', 'newuidmap'];
const onOverlay = 'the temporary directory is on overlayfs, which cannot hold container layers: set TMPDIR to a volume';

/** What keeps trial workers from running real containers, each with its fix. They have the namespaces of a rootless cluster, also for root. */
export function containerObstacles(facts: HostFacts, user: RootlessFacts): string[] {
  const rootless = facts.isRoot ? { ...user, restrictedBinary: undefined } : user;
  const ofNamespaces = facts.platform === 'linux' ? rootlessChecks({ ...facts, rootless }) : [];
  return inPlaceOfRoot(hostChecks(facts), ofNamespaces)
    .filter(({ ok, name, neededFor }) => !ok && (neededFor === 'containers' || name === 'static-busybox'))
    .filter(({ name }) => !(facts.isRoot && checksOfUsers.includes(name)))
    .map((check) => (check.name === 'data-folder' ? onOverlay : problemAndFix(check)));
}
