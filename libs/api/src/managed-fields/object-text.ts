import { parseApiVersion } from '../resource/group-version.ts';
import type { ApiObject } from '../resource/resource-type.ts';

/** `default/web; apps/v1, Kind=Deployment`. The object need not be decoded. */
export function objectText(object: ApiObject): string {
  return `${textOf(object.metadata?.namespace)}/${textOf(object.metadata?.name)}; ${kindText(object)}`;
}

export function kindText({ apiVersion, kind }: { readonly apiVersion?: unknown; readonly kind?: unknown }): string {
  const parsed = parseApiVersion(textOf(apiVersion));
  return parsed ? `${parsed.group}/${parsed.version}, Kind=${textOf(kind)}` : '/, Kind=';
}

function textOf(value: unknown): string {
  return typeof value === 'string' ? value : '';
}
