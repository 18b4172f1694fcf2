/** One way to authenticate to NATS, or none. Files are read again for each connection, so rotated credentials need no restart. */
export interface NatsAuth {
  /** A user's JWT and seed, as `nsc` writes them. */
  readonly credsFile?: string;
  /** A user's NKey seed. */
  readonly nkeyFile?: string;
  /** A token, on one line. */
  readonly tokenFile?: string;
  /** The user of `passwordFile`. */
  readonly user?: string;
  /** A password, on one line. */
  readonly passwordFile?: string;
}
