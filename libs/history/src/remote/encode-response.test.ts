import { expect, it } from '@jest/globals';
import { historyv1 } from '@orrery/proto';
import { encodeResponse } from './encode-response.ts';

const { QueryResponse } = historyv1;

it.each([0, 1, 127, 128, 16_383, 16_384, 2_097_152])(
  'decodes to the same response, with objects of %d bytes',
  (size) => {
    const event = {
      revision: 7,
      name: 'ü',
      object: Buffer.alloc(size, 'ab'),
      cause: { user: 'someone', triggers: [6] },
    };
    const response = QueryResponse.fromPartial({ revision: 9, json: '[]', events: [event, {}, event] });

    const decoded = QueryResponse.decode(encodeResponse(response));

    expect(Buffer.compare(QueryResponse.encode(decoded).finish(), QueryResponse.encode(response).finish())).toBe(0);
  },
);
