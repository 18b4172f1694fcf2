import { hash } from 'node:crypto';
import type { Secret } from '@orrery/api/objects';
import { UsageError } from '@orrery/cluster/basics';
import { configFolder, type LiveFiles, liveLabel } from '@orrery/deploy';
import { kubectl, listed, ownObjects } from './kubectl.driver.ts';
import type { Platform } from './platform.ts';

/** Runs in a container. A kubelet may take more than a minute to update a volume. */
const waitingScript = `
const [, folder, json] = process.argv;
const digests = JSON.parse(json);
const fail = (message) => { console.error(message); process.exit(1); };
const names = fs.readdirSync(folder).filter((name) => Object.hasOwn(digests, name));
if (!names.some((name) => name.endsWith('.live.json'))) fail('it runs with the settings of an earlier release: apply the directory first');
setTimeout(fail, 180_000, 'its kubelet has not updated its Secret in three minutes');
const isNew = (name) => digests[name] === require('crypto').hash('sha256', fs.readFileSync(folder + '/' + name));
const look = () => names.every(isNew) && process.exit();
look();
setInterval(look, 200);`;

/** The Secrets with the components' live files, and their copies for canaries. */
export function liveSecrets(namespace: string): NonNullable<Platform['live']> {
  const list = () => listed<Secret>(namespace, 'secrets', `--selector=${liveLabel}`);
  return {
    async mustBeTakenBy(components) {
      const present = (await list()).map(componentOf);
      const missing = components.filter((name) => !present.includes(name));
      if (missing.length === 0) return;
      throw new UsageError(
        `${missing.join(', ')} still has the manifests of an earlier release: apply the directory first`,
      );
    },
    async deliver(files) {
      // Helm would take another manager's fields for a conflict at its next upgrade.
      const managerOf = ({ metadata }: Secret) =>
        metadata.labels?.['app.kubernetes.io/managed-by'] === 'Helm' ? 'helm' : 'orrery';
      const secrets = (await list()).filter((secret) => files.has(componentOf(secret)));
      for (const [manager, own] of Map.groupBy(secrets, managerOf)) {
        const items = own.map((secret) => withFiles(secret, files));
        const apply = ['apply', '--server-side', '--force-conflicts', `--field-manager=${manager}`, '--filename=-'];
        await kubectl(namespace, apply, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
      }
      // A change of the pod has its kubelet update the volume now.
      await kubectl(namespace, ['annotate', 'pods', ownObjects, '--overwrite', `${liveLabel}=${Date.now()}`]);
    },
    async untilDelivered({ id, component, program }, files) {
      // A canary has the files of its program.
      const own = Object.entries(files.get(component) ?? files.get(program) ?? {});
      const digests = Object.fromEntries(own.map(([name, text]) => [name, hash('sha256', text)]));
      const script = ['node', '--eval', waitingScript, configFolder, JSON.stringify(digests)];
      await kubectl(namespace, ['exec', id, `--container=${program}`, '--quiet', '--', ...script]);
    },
  };
}

function componentOf({ metadata }: Secret): string {
  return metadata.labels?.[liveLabel] ?? '';
}

function withFiles(secret: Secret, files: LiveFiles): object {
  const { name, labels, annotations } = secret.metadata;
  const { 'kubectl.kubernetes.io/last-applied-configuration': _, ...kept } = annotations ?? {};
  const entries = Object.entries(files.get(componentOf(secret)) ?? {});
  const data = Object.fromEntries(entries.map(([file, text]) => [file, Buffer.from(text).toString('base64')]));
  return { apiVersion: 'v1', kind: 'Secret', metadata: { name, labels, annotations: kept }, type: 'Opaque', data };
}
