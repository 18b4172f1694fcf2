import { encodeRecords, fieldHead, recordFieldsBytes, recordsOf } from '@orrery/kv';
import { encodeMessage, storagev1 } from '@orrery/proto';

/** Fields of `Response` and `RangeResponse`. */
const FIELD = { range: 2, kvs: 1 } as const;

/** The response as it goes over the bus. The records of a long range are not made into objects on the way. */
export function encodeResponse(response: storagev1.Response): Uint8Array {
  if (response.result?.$case !== 'range') return encodeMessage(storagev1.Response, response);
  const range = response.result.value;
  const records = recordsOf(range);
  if (records === undefined) return encodeMessage(storagev1.Response, response);
  const { more, count, revision } = range;
  const behind = encodeMessage(storagev1.RangeResponse, { kvs: [], more, count, revision });
  const header = encodeMessage(storagev1.Response, { header: response.header, result: undefined });
  const rangeHead = fieldHead(FIELD.range, recordFieldsBytes(records) + behind.length);
  return encodeRecords(Buffer.concat([header, rangeHead]), FIELD.kvs, records, behind);
}
