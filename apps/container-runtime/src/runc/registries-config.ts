import type { RegistriesConfig } from '../container-runtime.config.ts';

/** The longest delay of a Node timer. */
const timeoutMax = 2 ** 31 - 1;

/** The usable part of what a user wrote as `registries`, and a message for each value that is left out. */
export function checkRegistries(given: object): { registries: RegistriesConfig; problems: string[] } {
  if (Array.isArray(given)) return { registries: {}, problems: [ignored('registries', 'an object', given)] };
  const { mirrors, insecureHosts, silenceMaxMs, ...unknown } = given as Record<string, unknown>;
  const problems = Object.keys(unknown).map(
    (name) => `registries.${name} is ignored: it is none of mirrors, insecureHosts, silenceMaxMs`,
  );
  const registries = {
    ...(mirrors != null && { mirrors: checkMirrors(mirrors, problems) }),
    ...(insecureHosts != null && { insecureHosts: checkHosts(insecureHosts, problems) }),
    ...(silenceMaxMs != null && checkSilence(silenceMaxMs, problems)),
  };
  return { registries, problems };
}

function checkMirrors(given: NonNullable<unknown>, problems: string[]): Record<string, string[]> {
  if (typeof given !== 'object' || Array.isArray(given)) {
    problems.push(ignored('registries.mirrors', 'an object with a list of URLs for each registry', given));
    return {};
  }
  const entries = Object.entries(given).map(([registry, urls]) => {
    const field = `registries.mirrors["${registry}"]`;
    if (!isHost(registry)) problems.push(ignored('a key of registries.mirrors', hostForm, registry));
    if (Array.isArray(urls)) return [registry, validOf(urls, isHttpUrl, field, 'an http or https URL', problems)];
    problems.push(ignored(field, 'a list of URLs', urls));
    return [registry, []];
  });
  return Object.fromEntries(entries);
}

const hostForm = 'a host with an optional port, such as builds.example:5000';

function checkHosts(given: unknown, problems: string[]): string[] {
  const field = 'registries.insecureHosts';
  if (Array.isArray(given)) return validOf(given, isHost, field, hostForm, problems);
  if (typeof given !== 'string') {
    problems.push(ignored(field, 'a list of hosts', given));
    return [];
  }
  // A string has always worked for the hosts that it contains.
  const hosts = given.split(/[\s,;/]+/).filter(isHost);
  problems.push(`${field} must be a list of hosts, not ${JSON.stringify(given)}; using ${JSON.stringify(hosts)}`);
  return hosts;
}

function checkSilence(given: unknown, problems: string[]): Pick<RegistriesConfig, 'silenceMaxMs'> {
  if (typeof given === 'number' && given >= 0) return { silenceMaxMs: Math.min(given, timeoutMax) };
  const form = 'a number of milliseconds that is not negative';
  problems.push(`registries.silenceMaxMs must be ${form}, not ${JSON.stringify(given)}; using the default, 60000`);
  return {};
}

function validOf(
  values: readonly unknown[],
  isValid: (text: string) => boolean,
  field: string,
  form: string,
  problems: string[],
): string[] {
  return values.flatMap((value, at) => {
    if (typeof value === 'string' && isValid(value)) return value;
    problems.push(ignored(`${field}[${at}]`, form, value));
    return [];
  });
}

function ignored(field: string, form: string, value: unknown): string {
  return `${field} must be ${form}, not ${JSON.stringify(value)}; it is ignored`;
}

function isHost(text: string): boolean {
  return /^([A-Za-z0-9][A-Za-z0-9.-]*|\[[0-9A-Fa-f:]+\])(:\d+)?$/.test(text);
}

function isHttpUrl(text: string): boolean {
  return URL.canParse(text) && /^https?:$/.test(new URL(text).protocol);
}
