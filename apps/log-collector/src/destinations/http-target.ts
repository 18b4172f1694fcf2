/** Where a destination is, and how to authenticate. Files are read for each request, so that they can be rotated. */
export interface HttpTarget {
  /** The API's path is appended, unless it is there. */
  readonly url: string;
  /** For basic authentication, with `password` or `passwordFile`. */
  readonly username?: string;
  /** Of `username`. */
  readonly password?: string;
  /** Instead of `password`. */
  readonly passwordFile?: string;
  /** Instead of basic authentication. */
  readonly bearerTokenFile?: string;
  /** Sent with each request. */
  readonly headers?: Readonly<Record<string, string>>;
  /** Default: the system's CAs. */
  readonly caFile?: string;
  /** A client certificate, with `keyFile`. */
  readonly certFile?: string;
  /** The key of `certFile`. */
  readonly keyFile?: string;
}

export interface ElasticsearchTarget extends HttpTarget {
  /** An index or data stream; `%Y`, `%m` and `%d` are the record's date in UTC. Default: `orrery-logs-%Y.%m.%d`. */
  readonly index?: string;
}
