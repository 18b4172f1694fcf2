import { findHttpResponse } from '@orrery/api/simulation';
import type { SandboxRecord } from '../cri-service/records.ts';
import type { SimulatedContainer } from './simulated-container.ts';
import { hostnameOf } from './simulated-files.ts';
import type { SimulatedPod } from './simulated-network.ts';

type HttpRequest = Parameters<typeof findHttpResponse>[1];

/** How the containers that run in a sandbox look from the network. */
export class SandboxOnNetwork implements SimulatedPod {
  constructor(
    private readonly sandbox: SandboxRecord,
    private readonly runningIn: (sandboxId: string) => readonly SimulatedContainer[],
  ) {}

  get hostname(): string {
    return hostnameOf(this.sandbox);
  }

  get uid(): string | undefined {
    return this.sandbox.config.metadata?.uid;
  }

  answers(): boolean {
    return allAnswer(this.running);
  }

  hasOneProcess(): boolean {
    return this.running.length === 1;
  }

  respond(request: HttpRequest): ReturnType<typeof findHttpResponse> {
    return scriptedResponse(this.running, request);
  }

  protected get running(): readonly SimulatedContainer[] {
    return this.runningIn(this.sandbox.id);
  }
}

export function allAnswer(running: readonly SimulatedContainer[]): boolean {
  return running.length > 0 && running.every(({ answers }) => answers);
}

export function scriptedResponse(
  running: readonly SimulatedContainer[],
  request: HttpRequest,
): ReturnType<typeof findHttpResponse> {
  return findHttpResponse(
    running.flatMap(({ script }) => script.http),
    request,
  );
}
