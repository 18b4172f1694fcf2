import { asGrpcError, grpcCodeName, type ServiceClient } from '@orrery/grpc/plugins';
import { ControllerDefinition } from '@orrery/proto/csi';
import type { Clock } from '@orrery/runtime';
import { Durations, type MetricsRegistry } from '@orrery/service';
import { driverName } from '../volume-provisioner-config.ts';

type Controller = ServiceClient<ControllerDefinition>;
type Call = (request: unknown) => Promise<unknown>;

const buckets = [0.1, 0.25, 0.5, 1, 2.5, 5, 10, 15, 25, 50, 120, 300, 600];

/** The same client, with each call timed as upstream's CSI sidecars do it. All its methods are unary. */
export function measuredController(controller: Controller, registry: MetricsRegistry, clock: Clock): Controller {
  const durations = new Durations(registry, clock, {
    name: 'csi_sidecar_operations_seconds',
    help: 'Time that calls of the CSI driver took.',
    labels: ['driver_name', 'method_name', 'grpc_status_code'],
    buckets,
  });
  const calls = Object.entries(ControllerDefinition.methods).map(([key, { name }]): [string, Call] => [
    key,
    (request) => {
      const startedAt = clock.monotonic();
      const end = (code: string) =>
        durations.since(startedAt, driverName, `/${ControllerDefinition.fullName}/${name}`, code);
      const response = (controller[key as keyof Controller] as Call)(request);
      response.then(
        () => end('OK'),
        (error: unknown) => end(grpcCodeName(asGrpcError(error).code)),
      );
      return response;
    },
  ]);
  return { ...controller, ...Object.fromEntries(calls) };
}
