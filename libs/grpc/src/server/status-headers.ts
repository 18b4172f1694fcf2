import type { GrpcError } from './grpc-error.ts';
import type { ResponseHeaders } from './server-stream.driver.ts';

/** Headers that begin a response. */
export const RESPONSE_HEAD: ResponseHeaders = { ':status': 200, 'content-type': 'application/grpc' };
/** Trailers of a call that went well. */
export const OK_TRAILERS: ResponseHeaders = { 'grpc-status': '0' };

/** Trailers of a failed call; with `alone` also what begins a response, where nothing has been sent before. */
export function errorTrailers(error: GrpcError, alone: boolean): ResponseHeaders {
  return { ...(alone && RESPONSE_HEAD), 'grpc-status': error.code, 'grpc-message': percentEncoded(error.message) };
}

/** As the gRPC protocol wants texts: printable ASCII as it is, everything else (and `%`) as UTF-8 bytes in hexadecimal. */
function percentEncoded(text: string): string {
  return [...Buffer.from(text)].map((byte) => (isPlain(byte) ? String.fromCharCode(byte) : escaped(byte))).join('');
}

function isPlain(byte: number): boolean {
  return byte >= 0x20 && byte <= 0x7e && byte !== 0x25;
}

function escaped(byte: number): string {
  return `%${byte.toString(16).toUpperCase().padStart(2, '0')}`;
}
