import { isIp, isIpv6, parseRequestUri } from '@orrery/api/objects';
import { schemaDurationNanos } from '@orrery/cel';
import { formatTime, parseTime } from '@orrery/runtime';
import { isEmailAddress } from './email-address.ts';

const uuid = (version: string, variant: string) =>
  new RegExp(`^[0-9a-f]{8}-?[0-9a-f]{4}-?${version}-?${variant}-?[0-9a-f]{12}$`, 'i');
const hex4 = '[0-9a-f]{4}';

const hostLabel = /^(?!-)[\d\p{S}\p{L}-]+(?<!-)$/u;
const cardNumber =
  /^(4\d{12}(\d{3})?|5[1-5]\d{14}|(6011|65\d\d|35\d\d)\d{12}|3[47]\d{13}|3(0[0-5]|[68]\d)\d{11}|(2131|1800)\d{11})$/;
const dnsLabel = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;

/** The formats that upstream checks in texts; all others are ignored. A `-` in a name does not count: `datetime` is `date-time`. */
const checks: Readonly<Record<string, (text: string) => boolean>> = {
  bsonobjectid: (text) => /^[0-9a-f]{24}$/i.test(text),
  uri: (text) => typeof parseRequestUri(text) !== 'string',
  email: isEmailAddress,
  hostname: isHostname,
  ipv4: (text) => text.includes('.') && isPaddedIp(text),
  ipv6: isIpv6,
  cidr: isCidr,
  mac: isMac,
  uuid: (text) => uuid(hex4, hex4).test(text),
  uuid3: (text) => uuid('3[0-9a-f]{3}', hex4).test(text),
  uuid4: (text) => uuid('4[0-9a-f]{3}', '[89ab][0-9a-f]{3}').test(text),
  uuid5: (text) => uuid('5[0-9a-f]{3}', '[89ab][0-9a-f]{3}').test(text),
  isbn: (text) => isIsbn10(text) || isIsbn13(text),
  isbn10: isIsbn10,
  isbn13: isIsbn13,
  creditcard: isCreditCard,
  ssn: (text) => /^\d{3}[- ]\d{2}[- ]\d{4}$/.test(text),
  hexcolor: (text) => /^#?([0-9a-f]{3}|[0-9a-f]{6})$/i.test(text),
  rgbcolor: isRgbColor,
  byte: (text) => text.length % 4 === 0 && /^[A-Za-z0-9+/]+={0,2}$/.test(text),
  password: () => true,
  date: isDate,
  duration: (text) => schemaDurationNanos(text) !== undefined,
  datetime: isDateTime,
  k8sshortname: (text) => dnsLabel.test(text),
  k8slongname: (text) =>
    text.length <= 253 && text.split('.').every((label) => /^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/.test(label)),
};

/** The check of a format; `undefined` for one that is not checked. */
export function formatCheck(format: string): ((text: string) => boolean) | undefined {
  const name = format.replaceAll('-', '');
  return Object.hasOwn(checks, name) ? checks[name] : undefined;
}

/** Upstream wants only letters in the last of several labels, and a dash in a single label only as its second character. */
function isHostname(text: string): boolean {
  if (Buffer.byteLength(text) > 255) return false;
  const labels = text.split('.');
  if (labels.some((label) => Buffer.byteLength(label) > 63)) return false;
  if (labels.length === 1) return /^[\d\p{S}\p{L}]-?[\d\p{S}\p{L}]*$/u.test(text);
  return labels.every((label) => hostLabel.test(label)) && /\.\p{L}{2,}$/u.test(text);
}

/** Its numbers may have leading zeros. */
function isPaddedIp(text: string): boolean {
  return isIp(text.replace(/\b0+(?=\w)/g, ''));
}

function isCidr(text: string): boolean {
  const [, address = '', bits] = /^([^/]+)\/(\d+)$/.exec(text) ?? [];
  return isPaddedIp(address) && Number(bits) <= (address.includes(':') ? 128 : 32);
}

/** Of 6, 8 or 20 bytes. */
function isMac(text: string): boolean {
  const isGrouped = /^(\w\w(:\w\w){5,19}|\w\w(-\w\w){5,19}|\w{4}(\.\w{4}){2,9})$/.test(text);
  return isGrouped && /^([0-9a-f]{12}|[0-9a-f]{16}|[0-9a-f]{40})$/i.test(text.replace(/\W/g, ''));
}

function isIsbn10(text: string): boolean {
  const digits = text.replace(/[\s-]/g, '');
  if (!/^\d{9}[\dX]$/.test(digits)) return false;
  const sum = [...digits].reduce((total, digit, i) => total + (10 - i) * (digit === 'X' ? 10 : Number(digit)), 0);
  return sum % 11 === 0;
}

function isIsbn13(text: string): boolean {
  const digits = text.replace(/[\s-]/g, '');
  if (!/^\d{13}$/.test(digits)) return false;
  return [...digits].reduce((total, digit, i) => total + Number(digit) * (i % 2 === 0 ? 1 : 3), 0) % 10 === 0;
}

/** Luhn's check over what card issuers give out: 13 to 16 digits. */
function isCreditCard(text: string): boolean {
  const digits = text.replace(/\D/g, '');
  if (!cardNumber.test(digits)) return false;
  const sum = [...digits].reverse().reduce((total, digit, i) => {
    const doubled = i % 2 === 0 ? Number(digit) : Number(digit) * 2;
    return total + (doubled > 9 ? doubled - 9 : doubled);
  }, 0);
  return sum % 10 === 0;
}

function isRgbColor(text: string): boolean {
  const channels = /^rgb\(\s*(\d{1,3})\s*,\s*(\d{1,3})\s*,\s*(\d{1,3})\s*\)$/.exec(text);
  return channels?.slice(1).every((channel) => Number(channel) <= 255 && !/^0\d/.test(channel)) ?? false;
}

function isDate(text: string): boolean {
  const at = /^\d{4}-\d{2}-\d{2}$/.test(text) ? parseTime(`${text}T00:00:00Z`) : undefined;
  return at !== undefined && formatTime(at).startsWith(text);
}

/** Upstream takes any character before the fraction, any digits as the zone, and anything after a second `T`. */
function isDateTime(text: string): boolean {
  const [date = '', time = ''] = text.split(/t/i, 2);
  return isDate(date) && /^([01]\d|2[0-3]):[0-5]\d:[0-5]\d([^\n]\d+)?(z|[+-]\d\d:\d\d)$/i.test(time);
}
