import type { ApiObject, CustomResourceDefinition, Draft, ObjectMeta, ResourceType } from '@orrery/api/objects';
import type { ApiClient, KindFacts } from '@orrery/client';
import { checkOptionNames, DeclarationError } from '@orrery/controller';
import { pluralOf } from '@orrery/runtime';
import type { Fields, ReadValues, WrittenValues } from './field.ts';
import { type KindClient, kindClient } from './kind-client.ts';
import { type conditions, type VersionOptions, versionEntry, versionOptionNames } from './kind-version.ts';

type Versions = Readonly<Record<string, VersionOptions>>;
type None = Record<never, never>;

/** What `defineKind` takes. */
export interface KindOptions<Spec extends Fields, Status extends Fields, Others extends Versions>
  extends VersionOptions<Spec, Status> {
  /** A domain of yours: `example.org`. */
  readonly group: string;
  /** CamelCase: `Website`. */
  readonly kind: string;
  /** The version that is stored. Default `v1`. */
  readonly version?: string;
  /** Default: by the regular rules of English. */
  readonly plural?: string;
  /** Abbreviations for kubectl. */
  readonly shortNames?: readonly string[];
  /** Groups of kinds that kubectl lists together, such as `all`. */
  readonly categories?: readonly string[];
  /** Default true. */
  readonly namespaced?: boolean;
  /** Further versions that are served, by name; with the stored one's status unless they have their own. One whose fields differ needs a `@Conversion`. */
  readonly versions?: Others;
}

/** A kind in one version; it stands wherever a built-in kind does. */
export interface Kind<T extends ApiObject = ApiObject, Spec = unknown> extends ResourceType<T>, KindFacts {
  /** Never set; only carries the type. */
  readonly draftType?: { metadata: Partial<ObjectMeta>; spec: Spec };
  /** With all versions of the kind. */
  readonly definition: Draft<CustomResourceDefinition>;
  /** `namespace` is `default` unless it is given. */
  client(api: ApiClient, namespace?: string): KindClient<T, Spec>;
}

/** The type of a kind's objects: `type Website = ObjectOf<typeof Website>`. */
export type ObjectOf<K extends ResourceType<ApiObject>> = NonNullable<K['objectType']>;

/** What `defineKind` returns: a `Kind` with the types of its fields. */
export type DefinedKind<Spec extends Fields, Status> = Kind<
  ApiObject & {
    spec: ReadValues<Spec>;
    status?: Partial<ReadValues<(Status extends Fields ? Status : None) & { conditions: typeof conditions }>>;
  },
  WrittenValues<Spec>
>;

/** Defines a kind once: its CustomResourceDefinition, its types and its client follow from it. */
export function defineKind<Spec extends Fields, Status extends Fields = None, Others extends Versions = None>(
  options: KindOptions<Spec, Status, Others>,
): DefinedKind<Spec, Status> & {
  readonly versions: {
    readonly [Name in keyof Others]: DefinedKind<
      Others[Name]['spec'],
      Others[Name] extends { status: infer Own } ? Own : Status
    >;
  };
};
export function defineKind(options: KindOptions<Fields, Fields, Versions>): unknown {
  check(options);
  const {
    group,
    kind,
    version: stored = 'v1',
    plural = pluralOf(kind.toLowerCase()),
    shortNames,
    categories,
    namespaced = true,
  } = options;
  const others = Object.entries(options.versions ?? {});
  const definition: Kind['definition'] = {
    metadata: { name: `${plural}.${group}` },
    spec: {
      group,
      names: {
        kind,
        plural,
        singular: kind.toLowerCase(),
        ...(shortNames && { shortNames: [...shortNames] }),
        ...(categories && { categories: [...categories] }),
      },
      scope: namespaced ? 'Namespaced' : 'Cluster',
      versions: [
        versionEntry(stored, options, true),
        ...others.map(([name, other]) => versionEntry(name, { status: options.status, ...other }, false)),
      ],
    },
  };
  const inVersion = (version: string): Kind => {
    const type = { group, version, resource: plural, kind, namespaced, converted: version !== stored, definition };
    return { ...type, client: (api, namespace = 'default') => kindClient(type, api, namespaced ? namespace : '') };
  };
  return { ...inVersion(stored), versions: Object.fromEntries(others.map(([name]) => [name, inVersion(name)])) };
}

/** Has `defineKind` made it? */
export function isDefinedKind(type: ResourceType<ApiObject> | undefined): type is Kind {
  return type !== undefined && 'definition' in type;
}

function check(options: KindOptions<Fields, Fields, Versions>): void {
  const { group, kind, versions = {} } = options;
  const own = ['group', 'kind', 'version', 'plural', 'shortNames', 'categories', 'namespaced', 'versions'];
  checkOptionNames('defineKind', options, [...own, ...versionOptionNames]);
  for (const [name, other] of Object.entries(versions)) checkOptionNames(`version ${name}`, other, versionOptionNames);
  if (!/^[A-Z][A-Za-z0-9]*$/.test(kind)) {
    throw new DeclarationError(`a kind is named in CamelCase, as "Website", not ${JSON.stringify(kind)}`);
  }
  if (!/^[a-z0-9-]+(\.[a-z0-9-]+)+$/.test(group)) {
    throw new DeclarationError(`the group of ${kind} is a domain, as "example.org", not ${JSON.stringify(group)}`);
  }
}
