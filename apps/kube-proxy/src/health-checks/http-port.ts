/** A port on which the proxy answers HTTP requests. */
export interface HttpPort {
  /** For the log. */
  readonly purpose: string;
  readonly bindAddress: string;
  readonly port: number;
  /** `undefined`: there is no such page. */
  answer(path: string): HttpAnswer | undefined;
}

export interface HttpAnswer {
  readonly status: number;
  readonly headers?: Readonly<Record<string, number>>;
  /** An object is sent as JSON. */
  readonly body: string | object;
}
