import type { Milliseconds } from '@orrery/runtime';

/** Some host names at a port. Ingresses and Gateways both become listeners. */
export interface Listener {
  readonly port: number;
  /** A name, `*.` and a domain, or empty for all. A request belongs to the most specific listener only. */
  readonly hostname: string;
  /** By host name, as above. Left out: no TLS. */
  readonly certificates?: ReadonlyMap<string, Certificate>;
  /** Of equally specific routes the first wins. */
  readonly routes: readonly Route[];
}

/** Both in PEM. */
export interface Certificate {
  readonly cert: string;
  readonly key: string;
}

export interface Route {
  /** As a listener's. */
  readonly hostname: string;
  /** A wildcard stands for one label, as an Ingress has it, instead of any number. */
  readonly isOneLabel?: boolean;
  readonly match: Match;
  readonly filters?: Filters;
  /** Without any, and without a redirect, the answer is 500. */
  readonly backends: readonly Backend[];
  /** For the whole answer. Left out or 0: none. */
  readonly timeout?: Milliseconds;
}

export interface Match {
  /** `Prefix` compares whole segments, `Start` characters; `Any` comes after all others. */
  readonly type: 'Exact' | 'Prefix' | 'Start' | 'Any';
  readonly path: string;
  readonly method?: string;
  /** Names in lower case. */
  readonly headers?: readonly NamedValue[];
  readonly query?: readonly NamedValue[];
}

export interface NamedValue {
  readonly name: string;
  readonly value: string;
}

export interface Backend {
  readonly weight: number;
  /** Left out: the reference is invalid, and its share of the requests gets 500. */
  readonly service?: ServicePortName;
  readonly filters?: Filters;
}

export interface ServicePortName {
  readonly namespace: string;
  readonly name: string;
  readonly port: number | string;
}

/** The fields are those of the Gateway API's filters. */
export interface Filters {
  readonly requestHeaderModifier?: HeaderChanges;
  readonly responseHeaderModifier?: HeaderChanges;
  readonly urlRewrite?: Rewrite;
  readonly requestRedirect?: Redirect;
}

export interface HeaderChanges {
  readonly set?: readonly NamedValue[];
  readonly add?: readonly NamedValue[];
  readonly remove?: readonly string[];
}

export interface Rewrite {
  readonly hostname?: string;
  readonly path?: { readonly replaceFullPath?: string; readonly replacePrefixMatch?: string };
}

export interface Redirect extends Rewrite {
  readonly scheme?: string;
  readonly port?: number;
  readonly statusCode?: number;
}
