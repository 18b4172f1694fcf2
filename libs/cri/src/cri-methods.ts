import { type Cri, CriError } from './cri.ts';

/** Methods of one request and one answer, by the gRPC service that offers them. */
export const runtimeServiceMethods = [
  'version',
  'status',
  'runtimeConfig',
  'updateRuntimeConfig',
  'runPodSandbox',
  'stopPodSandbox',
  'removePodSandbox',
  'podSandboxStatus',
  'listPodSandbox',
  'createContainer',
  'startContainer',
  'stopContainer',
  'removeContainer',
  'listContainers',
  'containerStatus',
  'updateContainerResources',
  'reopenContainerLog',
  'checkpointContainer',
  'execSync',
  'exec',
  'attach',
  'portForward',
  'containerStats',
  'listContainerStats',
  'listPodSandboxStats',
  'podSandboxStats',
  'listMetricDescriptors',
  'listPodSandboxMetrics',
  'updatePodSandboxResources',
] as const satisfies readonly (keyof Cri)[];

export const imageServiceMethods = [
  'listImages',
  'imageStatus',
  'pullImage',
  'removeImage',
  'imageFsInfo',
] as const satisfies readonly (keyof Cri)[];

export type UnaryMethod = (typeof runtimeServiceMethods)[number] | (typeof imageServiceMethods)[number];

// Fails to compile when a method of `Cri` is in neither list.
const complete: Exclude<keyof Cri, UnaryMethod | 'getContainerEvents'> extends never ? true : false = true;
void complete;

/** A unary method with its types forgotten: request and answer pass through unread. */
export type AnyUnary = (request: unknown) => Promise<unknown>;

/** The unary half of a `Cri`, made method by method. */
export function unaryCri(make: (method: UnaryMethod) => AnyUnary): Omit<Cri, 'getContainerEvents'> {
  const methods = [...runtimeServiceMethods, ...imageServiceMethods];
  return Object.fromEntries(methods.map((method) => [method, make(method)])) as unknown as Omit<
    Cri,
    'getContainerEvents'
  >;
}

type UnaryCall = (method: UnaryMethod, request: unknown) => Promise<unknown>;

class Forwarder {
  constructor(readonly forward: UnaryCall) {}
}

Object.assign(
  Forwarder.prototype,
  unaryCri(
    (method) =>
      function (this: Forwarder, request) {
        return this.forward(method, request);
      },
  ),
);

/**
 * A `Cri` whose unary methods all call `forward`. They are on its prototype, since each simulated node has four such objects: spreading one loses them.
 */
export function forwardingCri<Rest extends Pick<Cri, 'getContainerEvents'>>(
  forward: UnaryCall,
  rest: Rest,
): Cri & Rest {
  return Object.assign(new Forwarder(forward) as unknown as Cri, rest);
}

/** Calls a method of an implementation, which may lack the optional ones. */
export function callUnary(implementation: Cri, method: UnaryMethod, request: unknown): Promise<unknown> {
  const answer = (implementation[method] as AnyUnary | undefined)?.call(implementation, request);
  return answer ?? Promise.reject(new CriError('unimplemented', `method ${method} not implemented`));
}
