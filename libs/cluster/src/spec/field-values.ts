import { resolve } from 'node:path';
import { parseFeatureGates, parseKubernetesVersion, parseStartTime, ReleaseChoiceError } from '@orrery/runtime';
import { UsageError } from '../cluster-plan/usage-error.ts';
import { absoluteNatsUrl } from '../external-nats/nats-url.ts';
import { choiceOf } from './option-values.ts';
import {
  choice,
  integer,
  isMap,
  list,
  mustBe,
  parsedBy,
  repeated,
  text,
  textOrNumber,
  type ValueKind,
  type WordCheck,
} from './value-kinds.ts';

export const version = textOrNumber((word) => asUsage(() => parseKubernetesVersion(word)));

export const gates: ValueKind<Readonly<Record<string, boolean>>> = {
  type: 'a map of true or false',
  schema: { type: 'object', additionalProperties: { type: 'boolean' } },
  flag: 'repeated',
  accepts: (value) => isMap(value) && Object.values(value).every((isOn) => typeof isOn === 'boolean'),
  parse: (words) => asUsage(() => parseFeatureGates(words.join())),
  words: (value) => Object.entries(value).map(([name, isOn]) => `${name}=${isOn}`),
};

export const port = integer(0, 65_535);

export const time = text(mustBe('a time such as 2030-01-01T00:00:00Z', (word) => parseStartTime(word) !== undefined));

export const natsUrl = { ...text(parsedBy((url) => absoluteNatsUrl(url, '.'))), absolute: absoluteNatsUrl };

export const etcdUrl: ValueKind<string> = {
  ...text(mustBe('etcd://HOST:PORT…', (url) => url.startsWith('etcd://'))),
  absolute: (url, directory) => url.replace(/(?<=\?).+/s, (query) => withAbsoluteFiles(query, directory)),
};

export const memberCount: ValueKind<number> = {
  ...integer(1, 5),
  schema: { enum: [1, 3, 5] },
  parse(words, label) {
    const count = integer(1, 5).parse(words, label);
    if (count % 2 === 1) return count;
    throw new UsageError(`${label} must be 1, 3 or 5, not ${count}: an even number tolerates no more failures`);
  },
};

/** A DNS subdomain that fits the label `kubernetes.io/hostname`. */
const nodeName: WordCheck = (name, label) => {
  if (/^(?=.{1,63}$)[a-z0-9]+((-+|\.)[a-z0-9]+)*$/.test(name)) return name;
  throw new UsageError(`${label} takes lower-case DNS names of up to 63 characters, not "${name}"`);
};

export const nodeNameList = list(nodeName, (names) => names.split(','));

export const addresses = list(
  mustBe('a list of IP addresses', (address) => /^(\d{1,3}(\.\d{1,3}){3}|[\da-f]*:[\da-f:]*)$/i.test(address)),
);

export const capabilityList = list(
  mustBe('a list of capabilities, such as SYS_TIME', (name) => /^[A-Z_]+$/.test(name)),
);

export const serverNames = repeated(
  mustBe('a DNS name or an IP address', (name) =>
    /^[\d.]+$|:/.test(name) ? isIpAddress(name) : /^(?=.{1,253}$)(\*\.)?[a-z0-9]+((-+|\.)[a-z0-9]+)*$/i.test(name),
  ),
);

export const addressPool = text(
  mustBe('an IPv4 CIDR from /24 to /30, such as 192.0.2.224/28', (cidr) => {
    const [, address = '', length = '0'] = /^([\d.]+)\/(2[4-9]|30)$/.exec(cidr) ?? [];
    return isIpAddress(address) && Number(address.split('.')[3]) % 2 ** (32 - Number(length)) === 0;
  }),
);

/** The message does not repeat the URL, which may contain a password. */
export const logUrl = text((word, label) => {
  if (!isHttp(word)) throw new UsageError(`${label} must be a URL with http or https`);
  const { username, password } = new URL(word);
  if (username || password)
    throw new UsageError(
      `${label} must not contain credentials, which other users could see; put them in --log-config`,
    );
  return word;
});

export const cloudUrl = text(mustBe('none or a URL with http or https', (word) => word === 'none' || isHttp(word)));

export const socket = text((endpoint, label) => {
  const isPath = (word: string) => /^(unix:\/\/)?\//.test(word);
  return mustBe('unix:///PATH or an absolute path', isPath)(endpoint, label).replace(/^unix:\/\//, '');
});

export const modules: ValueKind<readonly string[]> = {
  ...repeated(),
  absolute: (path, directory) => path && resolve(directory, path),
};

export const namedModules: ValueKind<readonly string[]> = {
  ...repeated(mustBe('NAME=MODULE', (word) => /^[^=]+=./.test(word))),
  absolute: (word, directory) => word.replace(/(?<==).+/s, (module) => resolve(directory, module)),
};

function isIpAddress(word: string): boolean {
  if (/^[\d.]+$/.test(word)) return URL.parse(`http://${word}`)?.hostname === word;
  return /^[\da-f:.]+$/i.test(word) && URL.canParse(`http://[${word}]`);
}

function isHttp(url: string): boolean {
  return /^https?:$/.test(URL.parse(url)?.protocol ?? '');
}

function asUsage<T>(parse: () => T): T {
  try {
    return parse();
  } catch (cause) {
    throw cause instanceof ReleaseChoiceError ? new UsageError(cause.message, { cause }) : cause;
  }
}

function withAbsoluteFiles(query: string, directory: string): string {
  const files = new URLSearchParams(query);
  for (const [name, file] of [...files]) if (file !== '') files.set(name, resolve(directory, file));
  return files.toString().replaceAll('%2F', '/');
}

export const classlessVolumes: ValueKind<'ignored'> = {
  ...choice('ignored'),
  parse: ([word = ''], label) => {
    if (word !== 'preferred') return choiceOf(label, word, ['ignored']);
    throw new UsageError(
      `${label} cannot be preferred: leave it out, and set storageClassName: "" on each PVC that is to bind to a PV without a class`,
    );
  },
};
