import { useState } from 'preact/hooks';
import type { Kind } from '../../src/objects/protocol.ts';
import { isAdmin, useCall } from '../connection/index.ts';
import { navigate, param, useCommands } from '../navigation/index.ts';
import { useAtMoment } from '../navigation/use-moment.ts';
import { listHref, pluralOf } from './links.ts';

/** Built-in resources in the order in which they are offered. All others come under "More". */
const sections = Object.entries({
  Workloads: ['pods', 'deployments', 'replicasets', 'statefulsets', 'daemonsets', 'jobs', 'cronjobs'],
  Cluster: ['nodes', 'namespaces', 'events', 'customresourcedefinitions'],
  Network: ['services', 'endpointslices', 'ingresses', 'networkpolicies'],
  Configuration: ['configmaps', 'secrets', 'horizontalpodautoscalers', 'poddisruptionbudgets', 'resourcequotas'],
  Storage: ['persistentvolumeclaims', 'persistentvolumes', 'storageclasses'],
  Access: ['serviceaccounts', 'roles', 'rolebindings', 'clusterroles', 'clusterrolebindings'],
});

/** Users did not install these API groups, so they follow the built-in sections. */
const providedGroups = /^(metrics\.k8s\.io|control\.orrery\.dev)$/;

function grouped(kinds: readonly Kind[]): [string, Kind[]][] {
  const builtIn = kinds.filter(({ custom }) => !custom);
  const known = sections.map(([title, resources]): [string, Kind[]] => [
    title,
    resources.flatMap((resource) => builtIn.filter((kind) => kind.resource === resource)),
  ]);
  const sorted = kinds.toSorted((a, b) => a.kind.localeCompare(b.kind));
  const custom = Map.groupBy(
    sorted.filter(({ custom }) => custom),
    ({ group }) => group,
  );
  const more = sorted.filter((kind) => !kind.custom && !known.some(([, members]) => members.includes(kind)));
  const { installed = [], provided = [] } = Object.groupBy(custom, ([group]) =>
    providedGroups.test(group) ? 'provided' : 'installed',
  );
  const all: [string, Kind[]][] = [...known.slice(0, 2), ...installed, ...known.slice(2), ...provided, ['More', more]];
  return all.filter(([, members]) => members.length > 0);
}

/** If the permissions cannot be reviewed, all kinds are offered. */
function useListableKinds(): readonly Kind[] {
  const kinds = useAtMoment('objects.kinds', {}).data ?? [];
  const input = isAdmin.value || kinds.length === 0 ? undefined : { namespace: param('namespace') ?? '' };
  const { data: denied, isLoading } = useCall('objects.deniedKinds', input, kinds.length);
  return isLoading && !denied ? [] : kinds.filter(({ id }) => !denied?.includes(id));
}

export function KindList({ current }: { readonly current: string }) {
  const kinds = useListableKinds();
  const [filter, setFilter] = useState('');
  const word = filter.trim().toLowerCase();
  const exact = kinds.filter(({ shortNames }) => shortNames.includes(word));
  const groups = grouped(
    exact.length > 0 ? exact : kinds.filter(({ id, kind }) => `${id} ${kind.toLowerCase()}`.includes(word)),
  );
  const hrefOf = ({ id }: Kind) => listHref(id, { system: param('system') });
  useCommands(
    kinds.map((kind) => ({
      title: `${pluralOf(kind)} (${kind.group || 'core'})`,
      group: 'List',
      run: () => navigate(hrefOf(kind)),
    })),
  );
  const onKeyDown = ({ key }: KeyboardEvent) => {
    const first = groups[0]?.[1][0];
    if (key !== 'Enter' || !first) return;
    navigate(hrefOf(first));
    setFilter('');
  };
  return (
    <nav class="objects-kinds" aria-label="Kinds">
      <input
        class="input"
        type="search"
        aria-label="Filter kinds"
        placeholder="Filter kinds"
        value={filter}
        onInput={({ currentTarget }) => setFilter(currentTarget.value)}
        onKeyDown={onKeyDown}
      />
      <div>
        <a
          class="objects-all"
          href={listHref('all', { q: param('q') })}
          aria-current={current === 'all' ? 'page' : undefined}
        >
          Search across kinds
        </a>
        {groups.map(([title, members]) => (
          <section key={title}>
            <div class="eyebrow truncate" title={title}>
              {title}
            </div>
            {members.map((kind) => (
              <a
                key={kind.id}
                class="truncate"
                href={hrefOf(kind)}
                title={kind.id}
                aria-current={kind.id === current ? 'page' : undefined}
              >
                {kind.kind === 'CustomResourceDefinition' ? 'CRDs' : pluralOf(kind)}
              </a>
            ))}
          </section>
        ))}
        {groups.length === 0 && word !== '' && <p class="muted">No kind matches.</p>}
      </div>
    </nav>
  );
}
