import {
  CustomResourceDefinition,
  disabledFields,
  parseApiVersion,
  type ResourceInfo,
  type ResourceTable,
} from '@orrery/api/objects';
import { PayloadTooLargeError } from '@orrery/bus';
import { type ApiOptions, servedTable } from '@orrery/cluster/runtime-config';
import type { ManifestDocument } from '@orrery/manifests';
import { startCluster, type TestCluster } from '@orrery/testing';
import type { Finding } from './finding.ts';
import { applyFindings, responseFindings } from './response-findings.ts';
import { undecodableFields } from './undecodable-fields.ts';
import { unservedKind } from './unserved-kind.ts';

type Manifest = ManifestDocument['object'];
type Endpoint = Pick<ResourceInfo, 'group' | 'version' | 'resource' | 'namespaced'> & {
  /** Of a built-in kind. */
  readonly typeName?: string;
};

/** Their verdicts depend on what else the target cluster has. */
const contextPlugins = ['ServiceAccount', 'Priority', 'RuntimeClass'];

/** Sends each object to an in-memory API server of one version. The findings are in the order of `objects`. */
export async function checkVersion(
  objects: readonly Manifest[],
  api: ApiOptions,
  namespace = 'default',
): Promise<Finding[][]> {
  const served = servedTable(api);
  const apiserver = { ...api, admission: { disable: contextPlugins }, serviceCidr: '10.96.0.0/12,fd00:10:96::/112' };
  const cluster = await startCluster({
    services: ['storage', 'apiserver'],
    storage: 'orrery',
    nodes: 0,
    settings: { apiserver },
  });
  try {
    const check = new VersionCheck(cluster, served, objects, namespace);
    const findings: Finding[][] = [];
    for (const object of objects) findings.push(await check.findingsOf(object));
    return findings;
  } finally {
    await cluster.close();
  }
}

/** Objects are dry runs, so that no webhook of the input is ever called. Only the namespaces and CRDs that others need are stored. */
class VersionCheck {
  private readonly namespaces = new Set<string>();
  private readonly crds: readonly Partial<CustomResourceDefinition>[];
  /** Whether each CRD that was needed is established. */
  private readonly installed = new Map<object, Promise<boolean>>();

  constructor(
    private readonly cluster: TestCluster,
    private readonly served: ResourceTable,
    private readonly objects: readonly Manifest[],
    private readonly namespace: string,
  ) {
    this.crds = objects.filter(({ kind }) => kind === 'CustomResourceDefinition') as CustomResourceDefinition[];
  }

  async findingsOf(object: Manifest): Promise<Finding[]> {
    const { group = '', version = '' } = parseApiVersion(object.apiVersion) ?? {};
    const row = this.served.byKind(group, version, object.kind);
    if (row !== undefined) return [...(await this.createAndApply(row, object)), ...this.gatedFields(row, object)];
    const crd = this.crds.findLast(({ spec }) => spec?.group === group && spec.names?.kind === object.kind);
    if (crd?.spec === undefined) return [unservedKind(object, this.served)];
    if (!(await this.install(crd))) return [{ verdict: 'rejected', message: 'its CRD is not accepted' }];
    const { versions, names, scope } = crd.spec;
    if (!versions.some(({ name, served }) => served && name === version))
      return [{ verdict: 'rejected', message: `its CRD does not serve ${object.apiVersion}` }];
    const endpoint = { group, version, resource: names.plural, namespaced: scope === 'Namespaced' };
    return this.createAndApply(endpoint, object);
  }

  private async createAndApply(endpoint: Endpoint, object: Manifest): Promise<Finding[]> {
    const findings = await this.dryRun(endpoint, object);
    if (findings.some(({ verdict }) => verdict === 'rejected')) {
      const fields = this.undecodable(endpoint, object);
      return fields.length > 0 ? fields : findings;
    }
    // Server-side apply would only repeat an unknown field.
    if (findings.some(({ verdict }) => verdict === 'dropped')) return findings;
    return [...findings, ...(await this.apply(endpoint, object))];
  }

  /** Of a custom resource only the metadata is decoded, like that of any other kind. */
  private undecodable({ typeName }: Endpoint, object: Manifest): Finding[] {
    const decoded = typeName ? object : { kind: object.kind, metadata: object.metadata };
    const type = typeName ?? this.served.byKind('', 'v1', 'Namespace')?.typeName;
    return type ? undecodableFields(decoded, type, this.served.release.types) : [];
  }

  /** Server-side apply rejects some of what a create accepts: two list items with one key, or a custom resource's nulls. */
  private async apply(endpoint: Endpoint, object: Manifest): Promise<Finding[]> {
    const { name } = object.metadata;
    // A CRD's spec has no keyed lists, and is the slowest thing to validate.
    if (!name || object.kind === 'CustomResourceDefinition') return [];
    const unset = { namespace: undefined, uid: undefined, resourceVersion: undefined, managedFields: undefined };
    const response = await this.cluster.raw.request(
      'PATCH',
      `${collectionPath(endpoint, object, this.namespace)}/${encodeURIComponent(name)}?dryRun=All&force=true&fieldManager=orrery-check`,
      { ...object, metadata: { ...object.metadata, ...unset } },
      { contentType: 'application/apply-patch+yaml' },
    );
    return applyFindings(response);
  }

  private async dryRun(endpoint: Endpoint, object: Manifest): Promise<Finding[]> {
    const namespace = endpoint.namespaced ? object.metadata.namespace || this.namespace : undefined;
    const problems = namespace === undefined ? [] : await this.createNamespace(namespace);
    if (problems.length > 0) return problems;
    const path = collectionPath(endpoint, object, this.namespace);
    const placed = { ...object, metadata: { ...object.metadata, namespace } };
    const findings = await this.create(`${path}?dryRun=All`, placed);
    if (
      endpoint.group !== '' ||
      endpoint.resource !== 'services' ||
      findings.some(({ verdict }) => verdict === 'rejected')
    )
      return findings;
    return this.allocate(path, placed);
  }

  /** A dry run checks neither the range of node ports nor whether a cluster IP is free. */
  private async allocate(path: string, service: Manifest): Promise<Finding[]> {
    const name = service.metadata.name || 'generated';
    const findings = await this.create(path, {
      ...service,
      metadata: { ...service.metadata, name, finalizers: undefined, resourceVersion: undefined },
    });
    await this.cluster.raw.request('DELETE', `${path}/${name}`);
    return findings;
  }

  private async create(path: string, object: object): Promise<Finding[]> {
    try {
      return responseFindings(await this.cluster.raw.post(path, object));
    } catch (error) {
      if (error instanceof PayloadTooLargeError) return [{ verdict: 'rejected', message: 'the request is too large' }];
      throw error;
    }
  }

  /** The API server drops them without a warning. */
  private gatedFields({ typeName }: ResourceInfo, object: Manifest): Finding[] {
    return disabledFields(this.served.release, typeName, { ...object, status: undefined }).map(({ path, gate }) => ({
      verdict: 'dropped',
      message: `${path}: feature gate ${gate} is off`,
    }));
  }

  /** With the labels that the input gives it, for Pod Security admission. Returns why it cannot exist. */
  private async createNamespace(name: string): Promise<Finding[]> {
    if (this.namespaces.has(name)) return [];
    const given = this.objects.findLast(({ kind, metadata }) => kind === 'Namespace' && metadata.name === name);
    const findings = await this.create('/api/v1/namespaces', {
      metadata: { ...given?.metadata, name, resourceVersion: undefined },
    });
    const rejection = findings.find(({ verdict }) => verdict === 'rejected');
    if (rejection) return [{ ...rejection, message: `its namespace is not accepted: ${rejection.message}` }];
    this.namespaces.add(name);
    return [];
  }

  private install(crd: Partial<CustomResourceDefinition>): Promise<boolean> {
    return this.installed.getOrInsertComputed(crd, () => this.establish(crd));
  }

  private async establish({ apiVersion, metadata, spec }: Partial<CustomResourceDefinition>): Promise<boolean> {
    const { name = '', annotations } = metadata ?? {};
    const draft = { apiVersion, metadata: { name, annotations }, spec: { ...spec, conversion: undefined } };
    const findings = await this.create('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', draft);
    if (findings.some(({ verdict }) => verdict === 'rejected')) return false;
    const has = (crd: CustomResourceDefinition | undefined, type: string, status: string) =>
      crd?.status.conditions?.some((condition) => condition.type === type && condition.status === status) === true;
    const judged = await this.cluster.waitFor(
      CustomResourceDefinition,
      { namespace: '', name },
      (crd) => has(crd, 'Established', 'True') || has(crd, 'NamesAccepted', 'False'),
    );
    return has(judged, 'Established', 'True');
  }
}

function collectionPath(
  { group, version, resource, namespaced }: Endpoint,
  { metadata }: Manifest,
  namespace: string,
): string {
  const root = group === '' ? `/api/${version}` : `/apis/${group}/${version}`;
  return `${root}${namespaced ? `/namespaces/${metadata.namespace || namespace}` : ''}/${resource}`;
}
