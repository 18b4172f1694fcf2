import { dial, onLoopback } from '@orrery/runtime';
import { OrderRefusedError } from '@orrery/service';
import type { LocalNetwork } from './local-network.ts';

/** Every pod has the host's network, and is reached on its loopback interface. */
export const plainNetwork: LocalNetwork = {
  attach: async () => ({
    enter: [],
    connect: (port, _to, signal) => onLoopback((host) => dial(host, port, signal)),
    injectFault: async ({ kind }) => {
      throw new OrderRefusedError(`${kind} needs --run-mode namespaces: in plain mode a pod has the host's network`);
    },
    detach: async () => undefined,
  }),
  stop: async () => undefined,
};
