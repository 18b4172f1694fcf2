import { type GoApi, type GoType, markerValues, splitGoName } from './go-api.ts';
import { allVerbs, groups, leftOut, partVerbs, type ServerFact, serverFactsByKind } from './server-facts.ts';

export interface ResourceFact extends ServerFact {
  readonly group: string;
  readonly version: string;
  readonly resource: string;
  readonly kind: string;
  readonly singular: string;
  readonly namespaced: boolean;
  /** Sent with each response, once the version is deprecated. */
  readonly warning?: string;
}

/** The resources that `release` can serve, by the Go name of their type. */
export function resourceFacts(api: GoApi, release: string): Map<string, ResourceFact> {
  const facts = new Map<string, ResourceFact>();
  for (const [goName, type] of Object.entries(api.types)) {
    const { importPath, name: kind } = splitGoName(goName);
    const { subresources = [], verbs = verbsOf(type), gate, ...names } = serverFactsByKind[kind] ?? {};
    const hasClient = type.markers.includes('genclient') && !type.markers.includes('genclient:noVerbs');
    if (!hasClient && goName !== 'k8s.io/api/core/v1.Binding') continue;
    if (leftOut.some((prefix) => goName.startsWith(`k8s.io/api/${prefix}`))) continue;
    const { group, version } = groupVersionOf(api, importPath);
    const { deprecated, removed } = lifecycleOf(type, version);
    if (removed <= minorOf(release)) continue;
    if (!groups.includes(group)) throw new Error(`${goName}: add it to groups or leftOut in server-facts.ts`);
    const hasStatus = verbs.includes('update') && type.fields.some(({ name }) => name === 'Status');
    const parts = [...subresources, ...(hasStatus ? [{ name: 'status', kind, verbs: partVerbs }] : [])];
    const warning = `${group}/${version} ${kind} is deprecated in v1.${deprecated}+, unavailable in v1.${removed}+`;
    facts.set(goName, {
      group,
      version,
      resource: pluralOf(kind),
      kind,
      singular: kind.toLowerCase(),
      namespaced: !type.markers.includes('genclient:nonNamespaced'),
      ...names,
      verbs,
      ...(parts.length > 0 && { subresources: parts }),
      ...(gate && { gate }),
      ...(deprecated <= minorOf(release) && { warning: warning + replacementOf(type) }),
    });
  }
  return facts;
}

export function groupVersionOf({ constants }: GoApi, importPath: string): { group: string; version: string } {
  return { group: constants[`${importPath}.GroupName`] ?? '', version: importPath.split('/').at(-1) ?? '' };
}

/** Groups by priority; in a group, stable versions before beta and alpha, and newer before older. */
export function compareResources(a: ResourceFact, b: ResourceFact): number {
  const rank = ({ version }: ResourceFact): number => {
    const [, major, stage = '', step = 0] = /^v(\d+)(?:(alpha|beta)(\d+))?$/.exec(version) ?? [];
    return ['alpha', 'beta', ''].indexOf(stage) * 10_000 + Number(major) * 100 + Number(step);
  };
  return (
    groups.indexOf(a.group) - groups.indexOf(b.group) || rank(b) - rank(a) || a.resource.localeCompare(b.resource, 'en')
  );
}

function verbsOf(type: GoType): readonly string[] {
  return markerValues(type, 'genclient:onlyVerbs')[0]?.split(',') ?? allVerbs;
}

const lifecycleMarker = 'k8s:prerelease-lifecycle-gen';

/** Minor versions. Unless marked, a prerelease API is deprecated after three releases, and removed after three more. */
function lifecycleOf(type: GoType, version: string): { deprecated: number; removed: number } {
  const marked = (name: string) => markerValues(type, `${lifecycleMarker}:${name}`).map(minorOf)[0];
  const introduced = /^v\d+$/.test(version) ? undefined : marked('introduced');
  const deprecated = marked('deprecated') ?? (introduced ?? Number.POSITIVE_INFINITY) + 3;
  return { deprecated, removed: marked('removed') ?? deprecated + 3 };
}

function replacementOf(type: GoType): string {
  const [group, version, kind] = markerValues(type, `${lifecycleMarker}:replacement`)[0]?.split(',') ?? [];
  return kind === undefined ? '' : `; use ${group}/${version} ${kind}`;
}

function minorOf(release: string): number {
  return Number(release.split('.')[1]);
}

function pluralOf(kind: string): string {
  const singular = kind.toLowerCase();
  if (singular === 'endpoints') return singular;
  return singular.endsWith('s') ? `${singular}es` : `${singular.replace(/y$/, 'ie')}s`;
}
