import { expect, it } from '@jest/globals';
import { lowestHostPort } from './host-ports.ts';

it.each([
  ['- containerPort: 443\n  hostPort: 443\r\n- containerPort: 22\n  hostPort: 80 # HTTP', 80],
  ['extraPortMappings: [{containerPort: 80, hostPort: 8080}]', 8080],
  ['{"extraPortMappings":[{"hostPort":443}]}', 443],
  ['networking: {apiServerPort: 443}', 443],
  ['# hostPort: 80\nhostPort: 8080 # was hostPort: 81', 8080],
  ['- {containerPort: 80, hostPort: 0}', Number.POSITIVE_INFINITY],
])('the lowest host port of %j is %d', (config, port) => {
  expect(lowestHostPort(config)).toBe(port);
});
