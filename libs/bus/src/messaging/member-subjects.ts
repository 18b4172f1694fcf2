/** In the place of a member's ID: every member of the queue group gets the message. */
export const everyMember = '_';

/** `CLUSTER.member.ID.REST` for `CLUSTER.REST`: reaches one member of the queue group that serves `subject`. */
export function memberSubject(subject: string, member: string): string {
  const at = subject.indexOf('.');
  return `${subject.slice(0, at)}.member.${member}${subject.slice(at)}`;
}

/** Undoes `memberSubject`; other subjects stay. */
export function groupSubject(subject: string): string {
  return subject.replace(/^([^.]*)\.member\.[^.]+/, '$1');
}

/** The permission for `subject`, and for the same at each member of its queue group. */
export function withMembers(subject: string): string[] {
  return [subject, memberSubject(subject, '*')];
}
