import type { KubernetesRelease } from '@orrery/api/objects';
import { type Clock, formatTime, type Milliseconds } from '@orrery/runtime';
import { versionInfo } from '../version.ts';

export interface ZPagesComponent {
  /** Upstream's: `kube-apiserver`. */
  readonly name: string;
  readonly release: KubernetesRelease;
  /** Its other debugging endpoints. */
  readonly paths: readonly string[];
  /** Its settings, under the names of upstream's flags. */
  readonly flags: Readonly<Record<string, string | number | boolean | undefined>>;
}

export interface ZPage {
  readonly status: number;
  readonly mediaType: string;
  readonly text: string;
}

const pages = [
  { path: '/flagz', kind: 'Flagz', gate: 'ComponentFlagz' },
  { path: '/statusz', kind: 'Statusz', gate: 'ComponentStatusz' },
] as const;
const plainText = 'text/plain; charset=utf-8';

/** `/statusz` and `/flagz`: text for people, or an object of `config.k8s.io` for a client that names its kind. */
export class ZPages {
  private readonly startedAt: Milliseconds;

  constructor(
    private readonly component: ZPagesComponent,
    private readonly clock: Clock,
  ) {
    this.startedAt = clock.now();
  }

  get paths(): string[] {
    return pages.filter(({ gate }) => this.component.release.has(gate)).map(({ path }) => path);
  }

  /** `undefined` for another path. */
  answer(path: string, accept: string | undefined): ZPage | undefined {
    const page = pages.find((one) => one.path === path);
    if (!page || !this.paths.includes(path)) return undefined;
    const { name } = this.component;
    const { kind } = page;
    const fields = kind === 'Flagz' ? this.flags() : this.status();
    for (const clause of (accept || '*/*').split(',')) {
      const [mediaType = '', ...parameters] = clause.split(';').map((part) => part.trim());
      const { g, v = '', as } = Object.fromEntries(parameters.map((one) => one.split('=')));
      if (
        /^application\/(json|yaml)$/.test(mediaType) &&
        g === 'config.k8s.io' &&
        as === kind &&
        /^v1(alpha|beta)1$/.test(v)
      ) {
        const body = {
          kind,
          apiVersion: `${g}/${v}`,
          metadata: { name },
          ...(kind === 'Flagz' ? { flags: fields } : fields),
        };
        return { status: 200, mediaType, text: JSON.stringify(body) };
      }
      if (!['*/*', 'text/*', 'text/plain'].includes(mediaType)) continue;
      const lines = Object.entries(fields).map(([key, value]) => `${key}: ${[value].flat().join(' ')}\n`);
      return { status: 200, mediaType: plainText, text: `\n${name} ${path.slice(1)}\n\n${lines.join('')}` };
    }
    return {
      status: 406,
      mediaType: plainText,
      text: `accept text/plain, or application/json;g=config.k8s.io;v=v1beta1;as=${kind}\n`,
    };
  }

  private flags(): object {
    const set = Object.entries(this.component.flags).filter(([, value]) => value !== undefined);
    return Object.fromEntries(set.sort().map(([name, value]) => [name, String(value)]));
  }

  private status(): object {
    const { release, paths } = this.component;
    return {
      startTime: formatTime(this.startedAt),
      uptimeSeconds: Math.max(0, Math.floor((this.clock.now() - this.startedAt) / 1_000)),
      goVersion: versionInfo(release.version).goVersion,
      binaryVersion: `${release.version}.0`,
      emulationVersion: release.version,
      paths: [...paths, ...this.paths].sort(),
    };
  }
}
