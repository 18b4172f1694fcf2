import type { ApiObject, ResourceInfo } from '@orrery/api';
import type { ConfigurationSource } from '../matching/configuration-source.ts';

type Entry = { readonly object: ApiObject };

/** A policy, ready to be used, with all bindings to it. */
export interface BoundPolicy<Policy, Binding> {
  readonly policy: Policy;
  /** In the order of their names. */
  readonly bindings: readonly Binding[];
}

type BindingObject = ApiObject & { readonly spec: { readonly policyName?: string } };

/** Policies of one sort that have bindings, in the order of their names, as the source has them now. */
export class PolicySource<Policy, Binding extends BindingObject> {
  private policies: readonly Entry[] | undefined;
  private bindings: readonly Entry[] | undefined;
  private known: readonly BoundPolicy<Policy, Binding>[] = [];
  /** What was made of a policy, while it stays as it is. */
  private compiled = new Map<Entry, Policy>();

  constructor(
    private readonly source: ConfigurationSource,
    private readonly resource: 'validatingadmissionpolicies' | 'mutatingadmissionpolicies',
    private readonly bindingResource: 'validatingadmissionpolicybindings' | 'mutatingadmissionpolicybindings',
    private readonly compile: (object: ApiObject) => Policy,
  ) {}

  list(requested: ResourceInfo): readonly BoundPolicy<Policy, Binding>[] {
    if (this.source.exempts(requested)) return [];
    const policies = this.source.objectsOf(this.resource);
    const bindings = this.source.objectsOf(this.bindingResource);
    if (policies === this.policies && bindings === this.bindings) return this.known;
    this.policies = policies;
    this.bindings = bindings;
    this.known = this.bound(
      policies,
      bindings.map(({ object }) => object as Binding),
    );
    return this.known;
  }

  private bound(policies: readonly Entry[], bindings: readonly Binding[]): BoundPolicy<Policy, Binding>[] {
    const compiled = new Map<Entry, Policy>();
    const bound: BoundPolicy<Policy, Binding>[] = [];
    for (const cached of policies) {
      const own = bindings.filter(({ spec }) => spec.policyName === cached.object.metadata.name);
      if (own.length === 0) continue;
      const policy = this.compiled.get(cached) ?? this.compile(cached.object);
      compiled.set(cached, policy);
      bound.push({ policy, bindings: own });
    }
    this.compiled = compiled;
    return bound;
  }
}
