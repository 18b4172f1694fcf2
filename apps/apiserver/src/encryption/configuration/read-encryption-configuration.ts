import { checkShape, fieldErrorsText, isRecord, TypeSchemas } from '@orrery/api';
import { type RepeatedKey, readYaml, type YamlDocument } from '@orrery/api/yaml';
import { durationProblem, type Milliseconds, parseDuration } from '@orrery/runtime';
import {
  type EncryptionConfiguration,
  EncryptionConfigurationError,
  type EncryptionProvider,
  type KmsConfiguration,
} from './encryption-configuration.ts';
import { validateEncryptionConfiguration } from './encryption-configuration-validation.ts';

const timeoutDefaultMs: Milliseconds = 3_000;
const cacheSizeDefault = 1_000;

const types = TypeSchemas.of({
  Configuration: { apiVersion: 'string', kind: 'string', resources: '[]Resource' },
  Resource: { resources: '[]string', providers: '[]Provider' },
  Provider: { aesgcm: '*KeyList', aescbc: '*KeyList', secretbox: '*KeyList', identity: '*Identity', kms: '*Kms' },
  KeyList: { keys: '[]Key' },
  Key: { name: 'string', secret: 'string' },
  Identity: {},
  Kms: { apiVersion: 'string', name: 'string', cachesize: '*integer:int32', endpoint: 'string', timeout: '*string' },
});

/** Both names are upstream's; the second one comes from a mistake in its documentation. */
const kinds: ReadonlySet<string> = new Set([
  'apiserver.config.k8s.io/v1 EncryptionConfiguration',
  'v1 EncryptionConfig',
]);

interface FileChoices {
  /** Names the file in errors. */
  readonly path: string;
  /** The file may be read again while the server runs: names of plugins are unique then. */
  readonly reload: boolean;
}

/** Reads the file of upstream's `--encryption-provider-config`, YAML or JSON. Throws `EncryptionConfigurationError`. */
export function readEncryptionConfiguration(
  source: Uint8Array,
  { path, reload }: FileChoices,
): EncryptionConfiguration {
  const file = `encryption provider configuration file ${JSON.stringify(path)}`;
  if (source.length === 0) throw new EncryptionConfigurationError(`error while loading file: ${file} is empty`);
  const configuration = decoded(source, (problem, cause) => {
    throw new EncryptionConfigurationError(`error decoding ${file}: ${problem}`, { cause });
  });
  const findings = validateEncryptionConfiguration(configuration, reload);
  if (findings.length > 0) throw new EncryptionConfigurationError(fieldErrorsText(findings));
  return configuration;
}

type Refusal = (problem: string, cause?: unknown) => never;

function decoded(source: Uint8Array, refuse: Refusal): EncryptionConfiguration {
  const { value, repeatedKeys } = parsed(source, refuse);
  if (!isRecord(value)) return refuse('the file holds no object');
  const { apiVersion = '', kind = '' } = value;
  // Upstream shows the whole file here, keys and all.
  if (kind === '') return refuse("Object 'Kind' is missing");
  if (apiVersion === '') return refuse("Object 'apiVersion' is missing");
  if (!kinds.has(`${apiVersion} ${kind}`)) {
    return refuse(`no kind ${JSON.stringify(kind)} is registered for version ${JSON.stringify(apiVersion)}`);
  }
  const { pruned, unknownFields, typeErrors } = checkShape('Configuration', value, '', types);
  if (typeErrors[0] !== undefined) return refuse(typeErrors[0]);
  const findings = [
    ...repeated(repeatedKeys),
    ...unknownFields.map((field) => `unknown field ${JSON.stringify(field)}`),
  ];
  if (findings.length > 0) return refuse(`strict decoding error: ${findings.join(', ')}`);
  return completed(pruned as StoredConfiguration, refuse);
}

function parsed(source: Uint8Array, refuse: Refusal): YamlDocument {
  try {
    return readYaml(source);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    return refuse(`error converting YAML to JSON: ${error.message}`, error);
  }
}

function repeated(keys: readonly RepeatedKey[]): string[] {
  if (keys.length === 0) return [];
  const lines = keys.map(({ key, line }) => `\n  line ${line}: key ${JSON.stringify(key)} already set in map`);
  return [`yaml: unmarshal errors:${lines.join('')}`];
}

/** What the file says; zero values are left out. */
interface StoredConfiguration {
  readonly resources?: readonly { readonly resources?: string[]; readonly providers?: readonly StoredProvider[] }[];
}

type StoredProvider = Omit<EncryptionProvider, 'kms'> & {
  readonly kms?: Partial<Omit<KmsConfiguration, 'timeout'>> & { readonly timeout?: string };
};

function completed({ resources = [] }: StoredConfiguration, refuse: Refusal): EncryptionConfiguration {
  return {
    resources: resources.map((entry) => ({
      resources: entry.resources ?? [],
      providers: (entry.providers ?? []).map((provider) => completedProvider(provider, refuse)),
    })),
  };
}

function completedProvider({ kms, ...ciphers }: StoredProvider, refuse: Refusal): EncryptionProvider {
  const lists = Object.entries(ciphers).map(([name, settings]) => [name, withKeys(name, settings)]);
  const provider = Object.fromEntries(lists.filter(([, settings]) => settings !== undefined)) as EncryptionProvider;
  if (!kms) return provider;
  const { apiVersion = 'v1', name = '', endpoint = '', cachesize, timeout } = kms;
  const size = cachesize ?? (apiVersion === 'v1' ? cacheSizeDefault : undefined);
  return {
    ...provider,
    kms: {
      apiVersion: apiVersion || 'v1',
      name,
      endpoint,
      timeout: durationOf(timeout, refuse),
      ...(size !== undefined && { cachesize: size }),
    },
  };
}

function withKeys(name: string, settings: object | null | undefined): object | undefined {
  if (!settings) return undefined;
  if (name === 'identity') return {};
  const { keys } = settings as { readonly keys?: readonly { readonly name?: string; readonly secret?: string }[] };
  return { keys: (keys ?? []).map((key) => ({ name: key.name ?? '', secret: key.secret ?? '' })) };
}

function durationOf(text: string | undefined | null, refuse: Refusal): Milliseconds {
  if (text === undefined || text === null) return timeoutDefaultMs;
  const duration = parseDuration(text);
  if (duration !== undefined) return duration;
  return refuse(durationProblem(text));
}
