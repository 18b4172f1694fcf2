import { Module } from '@nestjs/common';
import { CONFIG, CONTEXT, HOST, METRICS, provide, provideClass, type Token, token } from '@orrery/service';
import type { ContainerRuntimeConfig } from './container-runtime.config.ts';
import { ContainerRuntime } from './container-runtime.service.ts';
import { CriService } from './cri-service/cri-service.ts';
import { measuredCri } from './cri-service/measured-cri.ts';
import type { RuntimeDriver } from './cri-service/runtime-driver.ts';
import { createDriver } from './drivers.ts';
import type { StreamingServer } from './streaming/streaming-server.ts';

const RUNTIME_CONFIG: Token<ContainerRuntimeConfig> = CONFIG;
const DRIVER = token<RuntimeDriver>('DRIVER');
const STREAMING = token<StreamingServer | undefined>('STREAMING');

/** A container runtime: CRI v1 over a driver. */
@Module({
  providers: [
    provide(DRIVER, [RUNTIME_CONFIG, HOST], ({ driver }, host) => createDriver(driver, host)),
    provide(STREAMING, [RUNTIME_CONFIG, DRIVER, HOST], async ({ streaming }, driver, host) => {
      if (!streaming) return undefined;
      const { HttpStreamingServer } = await import('./streaming/http-streaming-server.driver.ts');
      return new HttpStreamingServer(streaming, driver, host);
    }),
    provideClass(CriService, [HOST, DRIVER, STREAMING]),
    provide(
      ContainerRuntime,
      [RUNTIME_CONFIG, CriService, STREAMING, METRICS, CONTEXT],
      ({ endpoint }, cri, streaming, metrics, context) => {
        context.injectsPodFaults?.(cri.injectFault);
        return new ContainerRuntime(endpoint, cri, streaming, measuredCri(cri, metrics, context.host.clock));
      },
    ),
  ],
})
export class ContainerRuntimeModule {}
