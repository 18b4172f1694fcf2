import { type ApiObject, deepEqual, type KubernetesRelease, ResourceTable } from '@orrery/api';
import { errorMessage, type Host, type Timer } from '@orrery/runtime';
import { readManifestFiles } from '../../config/read-file.driver.ts';
import { type ConfigurationSource, isExemptReview } from '../matching/configuration-source.ts';
import { PluginConfigurationError, type PluginConfigurations } from '../plugin-configurations.ts';
import { decodeManifests } from './decode-manifests.ts';

const reloadIntervalMs = 60_000;
const gate = 'ManifestBasedAdmissionControlConfig';
const none: readonly never[] = [];

const resourcesByPlugin = {
  MutatingAdmissionPolicy: ['mutatingadmissionpolicies', 'mutatingadmissionpolicybindings'],
  MutatingAdmissionWebhook: ['mutatingwebhookconfigurations'],
  ValidatingAdmissionPolicy: ['validatingadmissionpolicies', 'validatingadmissionpolicybindings'],
  ValidatingAdmissionWebhook: ['validatingwebhookconfigurations'],
};
type PluginName = keyof typeof resourcesByPlugin;

/** Webhooks and policies from each plugin's `staticManifestsDir`. The API neither shows nor changes them, so they may guard its own admission objects. */
export class StaticManifests implements ConfigurationSource {
  readonly exempts = isExemptReview;
  private readonly directories = new Map<PluginName, string>();
  private readonly byResource = new Map<string, readonly { readonly object: ApiObject }[]>();
  private reloading: Timer | undefined;

  constructor(
    configurations: PluginConfigurations,
    private readonly release: KubernetesRelease,
    private readonly host: Pick<Host, 'timers' | 'logger'>,
  ) {
    for (const plugin of Object.keys(resourcesByPlugin) as PluginName[]) {
      const directory = configurations[plugin]?.staticManifestsDir;
      if (directory) this.directories.set(plugin, directory);
    }
  }

  get isConfigured(): boolean {
    return this.directories.size > 0;
  }

  /** Throws `PluginConfigurationError`: the server must not run without what it is to enforce. */
  start(): void {
    for (const [plugin, directory] of this.directories) {
      if (!this.release.has(gate)) {
        throw new PluginConfigurationError(
          plugin,
          `staticManifestsDir requires the ${gate} feature gate to be enabled`,
        );
      }
      try {
        this.load(plugin, directory);
      } catch (cause) {
        throw new PluginConfigurationError(plugin, errorMessage(cause), { cause });
      }
    }
    this.reloading = this.host.timers.every(reloadIntervalMs, () => this.reload());
  }

  stop(): void {
    this.reloading?.cancel();
  }

  objectsOf(resource: string): readonly { readonly object: ApiObject }[] {
    return this.byResource.get(resource) ?? none;
  }

  /** A directory with an error keeps its last valid manifests. */
  private reload(): void {
    for (const [plugin, directory] of this.directories) {
      try {
        this.load(plugin, directory);
      } catch (error) {
        this.host.logger.error('static admission manifests not reloaded', { plugin, directory, error });
      }
    }
  }

  private load(plugin: PluginName, directory: string): void {
    const table = ResourceTable.builtIn(this.release);
    const rows = resourcesByPlugin[plugin].map((resource) =>
      table.mustFind({ group: 'admissionregistration.k8s.io', version: 'v1', resource }),
    );
    const objects = decodeManifests(readManifestFiles(directory), rows);
    for (const { kind, resource } of rows) {
      const entries = objects.filter((object) => object.kind === kind).map((object) => ({ object }));
      if (deepEqual(entries, this.objectsOf(resource))) continue;
      this.byResource.set(resource, entries);
      this.host.logger.info('static admission manifests loaded', { directory, kind, count: entries.length });
    }
  }
}
