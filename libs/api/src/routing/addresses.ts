import { standardIp } from '../objects.ts';
import type { IpFamily } from '../strategy/service/ip-validation.ts';

/** The address as the kernel's tools spell it. `undefined` for another family. Versions before 1.36 accept forms such as `010.0.0.1`. */
export function addressIn(family: IpFamily, given: string): string | undefined {
  const text = standardIp(given);
  if (family === 'IPv4') return /^((25[0-5]|(2[0-4]|1\d|[1-9])?\d)\.){4}$/.test(`${text}.`) ? text : undefined;
  return /^[\da-f:.]+$/i.test(text) ? URL.parse(`http://[${text}]`)?.hostname.slice(1, -1) : undefined;
}

/** The addresses of one family among `texts`, each once. */
export function addressesIn(family: IpFamily, texts: readonly string[]): string[] {
  return [...new Set(texts.flatMap((text) => addressIn(family, text) ?? []))];
}

export function isCidrIn(family: IpFamily, text: string): boolean {
  const [, ip = '', bits] = /^(.+)\/(0|[1-9]\d*)$/.exec(text) ?? [];
  return ip === standardIp(ip) && addressIn(family, ip) !== undefined && Number(bits) <= (family === 'IPv4' ? 32 : 128);
}

/** `10.0.0.1:80` or `[fd00::1]:80`. */
export function hostPort({ ip, port }: { readonly ip: string; readonly port: number }): string {
  return ip.includes(':') ? `[${ip}]:${port}` : `${ip}:${port}`;
}
