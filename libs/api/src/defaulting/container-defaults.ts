import type { Container, EphemeralContainer, HTTPGetAction, LifecycleHandler, Probe } from '../generated/kinds.ts';

export function defaultContainer(container: Container | EphemeralContainer): void {
  for (const port of container.ports ?? []) port.protocol ||= 'TCP';
  for (const { valueFrom } of container.env ?? []) {
    if (valueFrom?.fieldRef) valueFrom.fieldRef.apiVersion ||= 'v1';
  }
  container.resources ??= {};
  for (const probe of [container.livenessProbe, container.readinessProbe, container.startupProbe]) {
    if (probe) defaultProbe(probe);
  }
  defaultHandler(container.lifecycle?.postStart);
  defaultHandler(container.lifecycle?.preStop);
  container.terminationMessagePath ||= '/dev/termination-log';
  container.terminationMessagePolicy ||= 'File';
  container.imagePullPolicy ||= pullPolicyOf(container.image ?? '');
}

const hostPart = '[A-Za-z0-9](?:[A-Za-z0-9-]*[A-Za-z0-9])?';
const host = `(?:${hostPart}(?:\\.${hostPart})*|\\[[0-9A-Fa-f:]+\\])(?::\\d+)?`;
const pathPart = '[a-z0-9]+(?:(?:\\.|__?|-+)[a-z0-9]+)*';
const imageForm = new RegExp(
  `^(?:${host}/)?(${pathPart}(?:/${pathPart})*)(?::([\\w][\\w.-]{0,127}))?(@[\\w+.-]+:[0-9a-fA-F]{32,})?$`,
);
/** A name of 255, a tag of 128, and a digest. */
const imageLengthMax = 1024;
const repositoryLengthMax = 255;
const imageId = /^[0-9a-f]{64}$/;

/** An image that is named by `latest`, or by no tag and no digest, is pulled anew each time; not so a name that is none. */
export function pullPolicyOf(image: string): 'Always' | 'IfNotPresent' {
  const named = image.length > imageLengthMax ? null : imageForm.exec(image);
  if (named === null) return 'IfNotPresent';
  const [, path = '', tag, digest] = named;
  const repository = image.includes('/') ? path : `library/${path}`;
  if (repository.length > repositoryLengthMax || imageId.test(image)) return 'IfNotPresent';
  return tag === 'latest' || (tag === undefined && digest === undefined) ? 'Always' : 'IfNotPresent';
}

function defaultProbe(probe: Probe): void {
  defaultHttpGet(probe.httpGet);
  if (probe.grpc) probe.grpc.service ??= '';
  probe.timeoutSeconds ||= 1;
  probe.periodSeconds ||= 10;
  probe.successThreshold ||= 1;
  probe.failureThreshold ||= 3;
}

function defaultHandler(handler: LifecycleHandler | undefined): void {
  defaultHttpGet(handler?.httpGet);
}

function defaultHttpGet(action: HTTPGetAction | undefined): void {
  if (!action) return;
  action.path ||= '/';
  action.scheme ||= 'HTTP';
}
