import { expect, it } from '@jest/globals';
import { formatCheck } from './formats.ts';

it.each([
  ['duration', ['0', '-1.5h', '1h30m', '3d', '2 weeks'], ['', '5', '1y', 'soon']],
  ['cidr', ['10.0.0.1/8', 'fd00::/128'], ['10.0.0.0', '10.0.0.0/33', 'fd00::/129', '10.0.0.0/8/8']],
])('the format %s accepts only valid values', (format, valid, invalid) => {
  expect([...valid, ...invalid].filter((text) => formatCheck(format)?.(text))).toEqual(valid);
});
