/** A host in `.invalid` is one of the values that field trials set, and a status or an Event may only repeat it. */
const refusal =
  /immutable|(?<!\w\.)invalid|reject|refus|forbid|unsupported|not ?(supported|allowed)|can ?not|(restart|recreat\w+) ?(is )?required|requires/i;
const immutability = /immutable|updates to \w+ spec|(may not|cannot) change/;
const quotedText = /"(?:[^"\\]|\\.)*"/g;

/** Whether the operator rejects a spec with this text of a status or an Event. */
export function isRefusal(text: string): boolean {
  return refusal.test(text);
}

/** Whether the API server's message is about an immutable field. The names and values that it quotes say nothing of that. */
export function isAboutImmutableField(message: string): boolean {
  return immutability.test(message.replace(quotedText, ''));
}
