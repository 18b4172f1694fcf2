import { Service } from '@orrery/api/objects';
import { missingObject } from '../../engine/causes.ts';
import { type Finding, problem, progressing } from '../../engine/rule.ts';
import { type ObjectId, objectId } from '../../model/object-id.ts';
import { ageText, oneLine } from '../../text/words.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import { graceMs } from '../relations/grace-period.ts';
import { containerFields, logsOf, type PodContainer } from './pod-container.ts';
import { scriptedCause } from './scripted-cause.ts';

/** Of a pod whose init container is running. */
export function runningInit(view: ClusterView, container: PodContainer): Finding {
  const upMs = view.ageMs(container.status.state?.running?.startedAt);
  const command = [...(container.spec.command ?? []), ...(container.spec.args ?? [])].join(' ');
  const awaited = upMs > graceMs.reference ? awaitedService(command, container.pod.metadata.namespace) : undefined;
  const cause = scriptedCause(view, container, 'exit-after', 'never') ?? (awaited && missingObject(view, awaited));
  // A Service with a cluster IP resolves whatever the state of its pods.
  const needsPods =
    awaited &&
    (!/(until|while !) (nslookup|getent) /.test(command) ||
      view.get(Service, awaited.namespace, awaited.name)?.spec.clusterIP === 'None');
  const text = `has waited ${ageText(upMs)} for ${container.title}${command && ` (${oneLine(command, 100)})`} to finish`;
  return (cause || upMs > graceMs.operation ? problem : progressing)('InitContainerRunning', text, {
    cause,
    dependsOn: needsPods ? [awaited] : undefined,
    fields: containerFields(container, 'command', 'args', 'image'),
    logs: logsOf(container),
  });
}

/** The Service in a script's only loop, such as `until nc -z db 5432`. A name with a dot may be external, unless it has `.svc`. */
function awaitedService(script: string, ownNamespace: string | undefined): ObjectId | undefined {
  const [, loop, ...others] = script.split(/\b(?:until|while !) /);
  if (loop === undefined || others.length > 0) return undefined;
  const condition = loop.slice(0, 300).replace(/\$\(cat \S+\/serviceaccount\/namespace\)/, ownNamespace ?? '');
  const [, name, namespace = ownNamespace] =
    /^(?:(?:nslookup|getent hosts|nc)(?: -\w+| \d+)* |(?:curl|wget) [^;]*?:\/\/|pg_isready -h )([a-z][a-z\d-]*)(?:\.([a-z\d-]+)\.svc[a-z.]*)?[\s;:/]/.exec(
      condition,
    ) ?? [];
  return name === undefined || name === 'localhost' ? undefined : objectId(Service, namespace, name);
}
