import type { ApiObject, Condition, LabelSelector } from '@orrery/api/objects';
import type { Filters, NamedValue } from '../routing/route.ts';

/** The kinds of the Gateway API, as far as the controller reads them. */
export interface GatewayClass extends ApiObject {
  readonly spec: { readonly controllerName: string; readonly parametersRef?: object };
  readonly status?: WithConditions;
}

export interface Gateway extends ApiObject {
  readonly spec: {
    readonly gatewayClassName: string;
    readonly listeners: readonly GatewayListener[];
    readonly addresses?: readonly { readonly type?: string; readonly value?: string }[];
    readonly infrastructure?: { readonly parametersRef?: object };
    readonly tls?: object;
  };
  readonly status?: WithConditions & { readonly listeners?: readonly (WithConditions & { readonly name: string })[] };
}

export interface GatewayListener {
  readonly name: string;
  readonly port: number;
  readonly protocol: string;
  readonly hostname?: string;
  readonly tls?: { readonly certificateRefs?: readonly Reference[] };
  readonly allowedRoutes?: {
    readonly kinds?: readonly { readonly group?: string; readonly kind: string }[];
    readonly namespaces?: { readonly from?: string; readonly selector?: LabelSelector };
  };
}

export interface HttpRoute extends ApiObject {
  readonly spec: {
    readonly parentRefs?: readonly ParentReference[];
    readonly hostnames?: readonly string[];
    readonly rules?: readonly HttpRule[];
  };
  readonly status?: { readonly parents?: readonly ParentStatus[] };
}

export interface ParentStatus extends WithConditions {
  readonly parentRef: ParentReference;
  readonly controllerName: string;
}

export interface HttpRule {
  readonly matches?: readonly HttpMatch[];
  readonly filters?: readonly HttpFilter[];
  readonly backendRefs?: readonly BackendReference[];
  readonly timeouts?: { readonly request?: string; readonly backendRequest?: string };
}

export interface HttpMatch {
  readonly path?: { readonly type?: string; readonly value?: string };
  readonly method?: string;
  readonly headers?: readonly (NamedValue & { readonly type?: string })[];
  readonly queryParams?: readonly (NamedValue & { readonly type?: string })[];
}

export interface HttpFilter extends Filters {
  readonly type: string;
}

export interface ReferenceGrant extends ApiObject {
  readonly spec: {
    readonly from: readonly { readonly group: string; readonly kind: string; readonly namespace: string }[];
    readonly to: readonly { readonly group: string; readonly kind: string; readonly name?: string }[];
  };
}

export interface Reference {
  readonly group?: string;
  readonly kind?: string;
  readonly namespace?: string;
  readonly name: string;
}

export interface ParentReference extends Reference {
  readonly sectionName?: string;
  readonly port?: number;
}

export interface BackendReference extends Reference {
  readonly port?: number;
  readonly weight?: number;
  readonly filters?: readonly HttpFilter[];
}

export interface WithConditions {
  readonly conditions?: readonly Condition[];
}
