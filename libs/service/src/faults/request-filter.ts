import type { Fault } from '@orrery/proto/chaos';

/** An API request or a watch event, with the attributes that RBAC gives it. */
export type FaultedRequest = Readonly<Record<'verb' | 'group' | 'resource' | 'subresource' | 'namespace', string>>;

export function selectsRequest(fault: Fault, request: FaultedRequest): boolean {
  const matches = (field: 'resource' | 'subresource' | 'namespace') => ['', request[field]].includes(fault[field]);
  return (
    matches('resource') &&
    matches('subresource') &&
    matches('namespace') &&
    (fault.groups.length === 0 || fault.groups.includes(request.group)) &&
    (fault.verbs.length === 0 || fault.verbs.includes(request.verb))
  );
}
