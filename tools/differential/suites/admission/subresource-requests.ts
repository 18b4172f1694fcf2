import { type ApiRequest, patchTypes } from '../../run/api-connection.ts';
import type { Subject, Subjects } from './subjects.ts';

/** Dry runs on the subresources of a stored subject, by label. Its pod has no node and no address, so nothing is dialled. */
export function subresourceRequests(subjects: Subjects, subject: Subject, name: string): [string, ApiRequest][] {
  const metadata = { name: subjects.nameOf(name) };
  const to = (method: string, subresource: string, body?: unknown): [string, ApiRequest] => [
    `${method} ${subresource}`,
    {
      method,
      path: `${subjects.path(subject, name)}/${subresource}${body === undefined ? '' : '?dryRun=All'}`,
      body,
      ...(method === 'PATCH' && { contentType: patchTypes.merge }),
    },
  ];
  switch (subject) {
    case 'deployment':
    case 'widget':
      return [
        to('PATCH', 'status', { status: { replicas: 1 }, spec: { replicas: 7 } }),
        to('PATCH', 'scale', { spec: { replicas: 3 } }),
        to('PUT', 'scale', { apiVersion: 'autoscaling/v1', kind: 'Scale', metadata, spec: { replicas: 0 } }),
      ];
    case 'pod':
      return [
        to('PATCH', 'status', { status: { message: 'waiting' } }),
        to('PATCH', 'ephemeralcontainers', { spec: { ephemeralContainers: [{ name: 'debug', image: 'shell:1' }] } }),
        to('PATCH', 'resize', {}),
        to('POST', 'binding', { apiVersion: 'v1', kind: 'Binding', metadata, target: { name: 'absent' } }),
        to('POST', 'eviction', { apiVersion: 'policy/v1', kind: 'Eviction', metadata }),
        to('POST', 'exec?command=ls&command=-l&stdout=true'),
        to('GET', 'attach?container=web&stdin=1&tty=true'),
        to('POST', 'portforward?ports=80,81'),
      ];
    case 'namespace':
      return [to('PATCH', 'status', {}), to('PUT', 'finalize', { ...subjects.object(subject, name), spec: {} })];
    case 'autoscaler':
      return [to('PATCH', 'status', { status: { desiredReplicas: 1 } })];
    default:
      return [];
  }
}
