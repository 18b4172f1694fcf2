import { Module } from '@nestjs/common';
import { CONFIG, CONTEXT, HOST, METRICS, provide, provideClass, type Token, token } from '@orrery/service';
import type { ContainerRuntimeConfig } from './container-runtime.config.ts';
import { ContainerRuntime } from './container-runtime.service.ts';
import { CriService } from './cri-service/cri-service.ts';
import { measuredCri } from './cri-service/measured-cri.ts';
import type { RuntimeDriver } from './cri-service/runtime-driver.ts';
import { createDriver } from './drivers.ts';
import { NodeNetwork } from './simulated-routing/node-network.ts';
import type { HttpStreamingServer } from './streaming/http-streaming-server.driver.ts';

const RUNTIME_CONFIG: Token<ContainerRuntimeConfig> = CONFIG;
const NETWORK = token<NodeNetwork | undefined>('NETWORK');
const DRIVER = token<RuntimeDriver>('DRIVER');
const STREAMING = token<HttpStreamingServer | undefined>('STREAMING');

/** A container runtime: CRI v1 over a driver. */
@Module({
  providers: [
    provide(NETWORK, [RUNTIME_CONFIG, CONTEXT], ({ driver, nodeName }, context) =>
      driver.kind === 'simulated' ? new NodeNetwork(driver, nodeName, context) : undefined,
    ),
    provide(DRIVER, [RUNTIME_CONFIG, HOST, NETWORK], ({ driver, nodeName }, host, network) =>
      createDriver(driver, host, nodeName, network),
    ),
    provide(STREAMING, [RUNTIME_CONFIG, DRIVER, HOST], async ({ streaming }, driver, host) => {
      if (!streaming) return undefined;
      const { HttpStreamingServer } = await import('./streaming/http-streaming-server.driver.ts');
      return new HttpStreamingServer(streaming, driver, host);
    }),
    provideClass(CriService, [HOST, DRIVER, STREAMING]),
    provide(
      ContainerRuntime,
      [RUNTIME_CONFIG, CriService, STREAMING, NETWORK, METRICS, CONTEXT],
      ({ endpoint }, cri, streaming, network, metrics, context) => {
        context.injectsPodFaults?.(cri.injectFault);
        return new ContainerRuntime(endpoint, cri, streaming, network, measuredCri(cri, metrics, context.host.clock));
      },
    ),
  ],
})
export class ContainerRuntimeModule {}
