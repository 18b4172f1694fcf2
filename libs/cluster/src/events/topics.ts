/** The protobuf types on a subject, by its first token after the cluster's name. */
export const topics: ReadonlyMap<string, { readonly message: string; readonly reply?: string }> = new Map([
  ['registry', { message: 'orrery.registry.v1.Event' }],
  ['api', { message: 'orrery.api.v1.Request', reply: 'orrery.api.v1.ResponseChunk' }],
  ['kv', { message: 'orrery.storage.v1.Request', reply: 'orrery.storage.v1.Response' }],
  ['raft', { message: 'orrery.raft.v1.Message' }],
  ['status', { message: 'orrery.status.v1.StatusRequest', reply: 'orrery.status.v1.StatusResponse' }],
  ['control', { message: 'orrery.control.v1.Request', reply: 'orrery.control.v1.Response' }],
  ['chaos', { message: 'orrery.chaos.v1.Request', reply: 'orrery.chaos.v1.Response' }],
]);

export function topicOf(subject: string): string {
  return subject.split('.', 1)[0] ?? '';
}

/** Whether the subject begins with the tokens of `pattern`, where `*` and `>` stand for any. */
export function beginsWith(subject: string, pattern: string): boolean {
  const tokens = subject.split('.');
  return pattern.split('.').every((token, index) => token === '*' || token === '>' || token === tokens[index]);
}
