import { isIp } from '@orrery/api/objects';

/** RFC 5322's limit for a line. It bounds the backtracking. */
const lengthMax = 998;

const letters = "\\w!#$%&'*+/=?^`{|}~\\x80-\\uffff\\-";
const quotedCharacter = String.raw`(?:[\t !#-[\]-~\x80-\uffff]|\\[\t -~\x80-\uffff])`;
const dotted = `[${letters}]+(?:\\.[${letters}]+)*`;
const address = `[ \\t]*(?:${dotted}|"${quotedCharacter}+")@[ \\t]*(?:${dotted}|\\[([^\\]]*)\\])`;
const name = `(?:[${letters}. \\t]|"${quotedCharacter}*")`;
const comments = String.raw`(?:[ \t]|\((?:[^()]|\([^()]*\))*\))*`;
const mailbox = `(?:${address}|${name}*<${address}>)${comments}`;
const mailboxOrGroup = new RegExp(`^(?:${mailbox}|${name}+:${mailbox};${comments})$`);

/** As Go's `mail.ParseAddress`: one address, which may have a display name or comments, or be a group of one. */
export function isEmailAddress(text: string): boolean {
  const domainLiterals = text.length <= lengthMax ? mailboxOrGroup.exec(text)?.slice(1) : undefined;
  return domainLiterals?.every((literal) => literal === undefined || isIp(literal)) ?? false;
}
