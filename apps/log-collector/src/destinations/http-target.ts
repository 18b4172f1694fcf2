/** Where a destination is, and how to authenticate. Files are read for each request, so that they can be rotated. */
export interface HttpTarget {
  readonly url: string;
  /** For basic authentication, with `password` or `passwordFile`. */
  readonly username?: string;
  readonly password?: string;
  readonly passwordFile?: string;
  readonly bearerTokenFile?: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** Default: the system's CAs. */
  readonly caFile?: string;
  /** A client certificate, with `keyFile`. */
  readonly certFile?: string;
  readonly keyFile?: string;
}

export interface ElasticsearchTarget extends HttpTarget {
  /** An index or data stream; `%Y`, `%m` and `%d` are the record's date in UTC. Default: `orrery-logs-%Y.%m.%d`. */
  readonly index?: string;
}
