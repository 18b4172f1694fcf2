import { type FieldMatcher, fieldsOf, type LabelMatcher, type Pod, type ResourceInfo } from '@orrery/api';
import type { CachedObject } from '../cache/cached-object.ts';
import type { ShardSelector } from './shard-selector.ts';

/** Which objects of a resource a list or a watch is about. Looks into an object only when a selector demands it. */
export class ObjectFilter {
  /** Each kubelet lists its pods and its Node, so the others are ruled out without collecting their fields. */
  private readonly nodeName: string | undefined;
  private readonly name: string | undefined;

  constructor(
    private readonly info: ResourceInfo,
    /** Keys that begin with it are meant. */
    readonly prefix: string,
    private readonly labels: LabelMatcher,
    private readonly fields: FieldMatcher,
    readonly shard?: ShardSelector,
  ) {
    this.nodeName = info.group === '' && info.resource === 'pods' ? fields.exact('spec.nodeName') : undefined;
    this.name = fields.exact('metadata.name');
  }

  /** Does every object under `prefix` match? */
  get everything(): boolean {
    return this.labels.empty && this.fields.empty && this.shard === undefined;
  }

  matches(cached: CachedObject): boolean {
    if (!cached.key.startsWith(this.prefix)) return false;
    // By the key, which spares parsing all other objects.
    if (this.name && !cached.key.endsWith(this.name)) return false;
    if (this.nodeName && (cached.object as Pod).spec.nodeName !== this.nodeName) return false;
    if (!this.labels.empty && !this.labels.matches(cached.object.metadata.labels)) return false;
    if (this.shard && !this.shard.matches(cached.object)) return false;
    return this.fields.empty || this.fields.matches(fieldsOf(this.info, cached.object));
  }
}
