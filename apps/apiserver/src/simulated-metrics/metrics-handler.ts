import type { ApiObject, ResourceType } from '@orrery/api';
import { MetricsApi, type MetricsSelection } from '@orrery/api/metrics';
import type { DefinitionCatalog } from '../custom-resources/definition-catalog.ts';
import { type ApiResponse, jsonResponse } from '../http/api-response.ts';
import type { ObjectReader } from '../registry/object-reader.ts';
import type { ResourceContext } from '../registry/resource-context.ts';
import type { KubeletUsages } from './kubelet-usages.ts';

/** Serves the metrics API of simulated pods. It stores no APIService, so a user's own can be created and takes precedence. */
export class MetricsHandler {
  constructor(
    private readonly catalog: DefinitionCatalog,
    private readonly reader: ObjectReader,
    private readonly usages: KubeletUsages,
  ) {}

  /** False where a CRD defines the resource. */
  serves({ info }: ResourceContext): boolean {
    return this.catalog.replaceable.includes(info);
  }

  async handle(context: ResourceContext): Promise<ApiResponse> {
    const { request, info } = context;
    const list = async <T extends ApiObject>(type: ResourceType<T>, selection: MetricsSelection = {}) => ({
      items: await this.select(context, type, selection),
    });
    const api = new MetricsApi({ list }, this.usages, [info.version]);
    const url = { pathname: request.path, searchParams: request.query };
    return jsonResponse(await api.answer(request.method, url, request.header('accept')));
  }

  private async select<T extends ApiObject>(
    context: ResourceContext,
    type: ResourceType<T>,
    { namespace = '', labelSelector = '', fieldSelector = '' }: MetricsSelection,
  ): Promise<T[]> {
    const info = this.catalog.table.mustFind(type);
    const request = { ...context.request, query: new URLSearchParams({ labelSelector, fieldSelector }) };
    const target = { ...context.target, namespace, name: '' };
    const { objects: found } = await this.reader.select({ ...context, info, stored: info, request, target });
    return found.map(({ object }) => object as T);
  }
}
