import { describe, expect, it } from '@jest/globals';
import { PluginConfigurationError } from './plugin-configurations.ts';
import { AdmissionConfigurationError, readAdmissionConfiguration } from './read-admission-configuration.ts';

const enable = ['EventRateLimit', 'ImagePolicyWebhook', 'PodNodeSelector', 'PodTolerationRestriction'];
const head = 'apiVersion: apiserver.config.k8s.io/v1\nkind: AdmissionConfiguration\n';
const eventLimits =
  'apiVersion: eventratelimit.admission.k8s.io/v1alpha1\nkind: Configuration\nlimits: [{type: Server, qps: 5, burst: 10}]\n';
const limited = { EventRateLimit: { limits: [{ type: 'Server', qps: 5, burst: 10 }] } };

type Files = Readonly<Record<string, string | Uint8Array>>;

/** Reads `/etc/admission.yaml` where these are all files that there are. */
function read(files: Files, warnings: string[] = [], plugins: readonly string[] = enable) {
  const readFile = (path: string) => {
    const content = files[path];
    if (content === undefined) throw new Error(`open ${path}: no such file or directory`);
    return content;
  };
  return readAdmissionConfiguration('/etc/admission.yaml', readFile, { enable: plugins }, (one) => warnings.push(one));
}

const readOne = (plugin: string, configuration: string, files: Files = {}) =>
  read({ ...files, '/etc/admission.yaml': `${head}plugins: [{name: ${plugin}, configuration: ${configuration}}]` });

describe('an admission configuration', () => {
  const naming = `${head}plugins:\n- name: EventRateLimit\n  path: limits.yaml\n`;

  it('has what plugins are told in it, or names a file beside it', () => {
    const inline = `{apiVersion: eventratelimit.admission.k8s.io/v1alpha1, kind: Configuration, limits: [{type: Server, qps: 5, burst: 10}]}`;
    expect(readOne('EventRateLimit', inline)).toEqual(limited);
    expect(read({ '/etc/admission.yaml': naming, '/etc/limits.yaml': eventLimits })).toEqual(limited);
  });

  it.each<[string, Files]>([
    ['with the ends of lines of Windows', { '/etc/admission.yaml': naming.replaceAll('\n', '\r\n') }],
    ['with a byte order mark', { '/etc/admission.yaml': Buffer.from(`\uFEFF${naming}`) }],
    ['in UTF-16', { '/etc/admission.yaml': Buffer.from(`\uFEFF${naming}`, 'utf16le') }],
    [
      'in JSON',
      {
        '/etc/admission.yaml': JSON.stringify({
          kind: 'AdmissionConfiguration',
          apiVersion: 'apiserver.k8s.io/v1alpha1',
          plugins: [{ name: 'EventRateLimit', path: '/etc/limits.yaml' }],
        }),
      },
    ],
  ])('may be %s', (_, files) => {
    expect(read({ '/etc/limits.yaml': eventLimits, ...files })).toEqual(limited);
  });

  it('may be the file of one plugin, as it was before there was this kind', () => {
    const file = 'podNodeSelectorPluginConfig:\n  clusterDefaultNodeSelector: disk=ssd\n';
    expect(read({ '/etc/admission.yaml': file })).toEqual({
      PodNodeSelector: { clusterDefaultNodeSelector: 'disk=ssd' },
    });
  });

  it('may be wrong where nobody reads it', () => {
    expect(read({ '/etc/admission.yaml': naming }, [], [])).toEqual({});
  });

  it('makes doubtful entries known', () => {
    const warnings: string[] = [];
    read({ '/etc/admission.yaml': `${head}plugins: [{name: EventRateLimits}, {name: PodSecurity}]` }, warnings);
    expect(warnings).toEqual(['no admission plugin "EventRateLimits" takes a configuration']);
  });

  it.each([
    ['plugins: [', 'unable to read admission control configuration from "/etc/admission.yaml" [yaml: line 1: '],
    ['', "/etc/admission.yaml: Object 'Kind' is missing in '{}'"],
    ['kind: AdmissionConfiguration', "Object 'apiVersion' is missing in"],
    [
      'kind: Policy\napiVersion: audit.k8s.io/v1',
      'no kind "Policy" is registered for version "audit.k8s.io/v1": expected AdmissionConfiguration of apiserver.config.k8s.io/v1',
    ],
    [`${head}plugin: []`, 'strict decoding error: unknown field "plugin"'],
    [
      `${head}plugins: {name: PodSecurity}`,
      'json: cannot unmarshal object into Go struct field AdmissionConfiguration.plugins of type []v1.AdmissionPluginConfiguration',
    ],
  ])('of %j is refused', (file, message) => {
    expect(() => read({ '/etc/admission.yaml': file })).toThrow(AdmissionConfigurationError);
    expect(() => read({ '/etc/admission.yaml': file })).toThrow(message);
  });

  it('says which file there is not', () => {
    expect(() => read({})).toThrow('[open /etc/admission.yaml: no such file or directory]');
    expect(() => read({ '/etc/admission.yaml': naming })).toThrow(
      `couldn't init admission plugin "EventRateLimit": open /etc/limits.yaml: no such file or directory`,
    );
  });
});

describe('what a plugin is told', () => {
  const podSecurity = 'apiVersion: pod-security.admission.config.k8s.io/v1, kind: PodSecurityConfiguration';
  const events = 'apiVersion: eventratelimit.admission.k8s.io/v1alpha1, kind: Configuration';
  const quota = 'apiVersion: apiserver.config.k8s.io/v1, kind: ResourceQuotaConfiguration';
  const webhooks = 'apiVersion: apiserver.config.k8s.io/v1, kind: WebhookAdmissionConfiguration';
  const tolerations = 'apiVersion: podtolerationrestriction.admission.k8s.io/v1alpha1, kind: Configuration';

  it.each([
    ['EventRateLimit', `{${events}}`, 'limits: Invalid value: null: must not be empty'],
    [
      'EventRateLimit',
      `{${events}, limits: [{type: Cluster, qps: 1}]}`,
      '[limits[0].type: Unsupported value: "Cluster": supported values: "Namespace", "Server", "SourceAndObject", "User", limits[0].burst: Invalid value: 0: must be positive]',
    ],
    [
      'PodSecurity',
      `{${podSecurity}, defaults: {enforce: strict, warn-version: "1.30"}}`,
      '[defaults.enforce: Invalid value: "strict": must be one of privileged, baseline, restricted, defaults.warn-version: Invalid value: "1.30": must be "latest" or "v1.x"]',
    ],
    [
      'PodSecurity',
      `{${podSecurity}, exemptions: {usernames: [a, a], namespaces: [a.b]}}`,
      '[exemptions.namespaces[0]: Invalid value: "a.b": must not contain dots',
    ],
    ['PodSecurity', `{${podSecurity}, exemption: {}}`, 'strict decoding error: unknown field "exemption"'],
    ['ResourceQuota', `{${quota}, limitedResources: [{matchContains: [x]}]}`, 'limitedResources[0].resource: Required'],
    [
      'ValidatingAdmissionWebhook',
      `{${webhooks}, kubeConfigFile: hooks.yaml}`,
      'kubeConfigFile: Invalid value: "hooks.yaml": must be an absolute file path',
    ],
    [
      'MutatingAdmissionWebhook',
      `{${webhooks}, kubeConfigFile: /none}`,
      'error loading config file "/none": open /none: no such file or directory',
    ],
    [
      'PodTolerationRestriction',
      `{${tolerations}, default: [{key: a, operator: Like}]}`,
      'invalid config: podtolerationrestriction.default[0].operator: Unsupported value: "Like"',
    ],
    [
      'PodNodeSelector',
      '{podNodeSelectorPluginConfig: {default: "disk"}}',
      'podNodeSelectorPluginConfig.default: invalid selector: [disk]',
    ],
    [
      'ImagePolicyWebhook',
      '{imagePolicy: {kubeConfigFile: /k, allowTTL: 7200}}',
      'imagePolicy.allowTTL: valid value is between 1s and 30m0s, got 2h0m0s',
    ],
    ['ImagePolicyWebhook', '{imagePolicy: {}}', 'no configuration has been provided: imagePolicy.kubeConfigFile'],
  ])('%s: %s is refused', (plugin, configuration, message) => {
    expect(() => readOne(plugin, configuration)).toThrow(PluginConfigurationError);
    expect(() => readOne(plugin, configuration)).toThrow(`couldn't init admission plugin "${plugin}": `);
    expect(() => readOne(plugin, configuration)).toThrow(message);
  });

  const kubeconfig = `
current-context: images
contexts: [{name: images, context: {cluster: backend, user: apiserver}}]
clusters: [{name: backend, cluster: {server: "https://images.example.com/review", certificate-authority: ca.pem}}]
users:
- {name: apiserver, user: {client-certificate-data: Y2VydA==, client-key: /keys/key.pem}}
- {name: "*.example.com", user: {tokenFile: token}}
`;
  const files = {
    '/etc/hooks/kubeconfig': kubeconfig,
    '/etc/hooks/ca.pem': 'authority',
    '/keys/key.pem': 'key',
    '/etc/hooks/token': 'secret\n',
  };

  it('includes the files that a kubeconfig names', () => {
    const policy = '{imagePolicy: {kubeConfigFile: /etc/hooks/kubeconfig, denyTTL: -1, defaultAllow: true}}';
    expect(readOne('ImagePolicyWebhook', policy, files)).toEqual({
      ImagePolicyWebhook: {
        backend: {
          server: 'https://images.example.com/review',
          certificateAuthority: 'authority',
          insecureSkipTlsVerify: false,
          clientCertificate: 'cert',
          clientKey: 'key',
        },
        allowTtl: 300_000,
        denyTtl: 0,
        retryBackoff: 500,
        defaultAllow: true,
      },
    });
    const webhook = `{${webhooks}, kubeConfigFile: /etc/hooks/kubeconfig}`;
    expect(readOne('MutatingAdmissionWebhook', webhook, files).MutatingAdmissionWebhook?.kubeconfig).toEqual({
      users: {
        apiserver: { clientCertificate: 'cert', clientKey: 'key' },
        '*.example.com': { bearerToken: 'secret', credentialSource: expect.anything() },
      },
      currentUser: 'apiserver',
    });
  });

  it('must lead to a server', () => {
    const policy = '{imagePolicy: {kubeConfigFile: /k}}';
    expect(() => readOne('ImagePolicyWebhook', policy, { '/k': 'current-context: a' })).toThrow(
      'context "a" does not exist',
    );
    const without = 'current-context: a\ncontexts: [{name: a, context: {cluster: c}}]';
    expect(() => readOne('ImagePolicyWebhook', policy, { '/k': without })).toThrow(
      'invalid configuration: no server found for cluster "c"',
    );
  });
});
