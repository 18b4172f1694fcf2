import type { apiv1 } from '@orrery/proto';

/** A response chunk as `decodeShared` gives it within one process. */
export interface SharedChunk extends apiv1.ResponseChunk {
  /** What the response's body parses to, frozen. */
  readonly object?: object | undefined;
}

/** A request as `decodeShared` gives it within one process. */
export interface SharedRequest extends apiv1.Request {
  /** As in `ApiStreamOptions`. */
  readonly takesObject?: boolean | undefined;
}
