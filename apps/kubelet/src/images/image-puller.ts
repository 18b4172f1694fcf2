import type { Container, Pod } from '@orrery/api/objects';
import { type Cri, CriError, describeCriError, fallbackAnnotation } from '@orrery/cri';
import type * as cri from '@orrery/proto/cri';
import { type Clock, type Milliseconds, type RecordedSpan, SmallMap } from '@orrery/runtime';
import { imageSpec } from '../cri/cri-values.ts';
import type { PodEvents } from '../events/pod-events.ts';
import { afterRetry, type BackOffEntry, imagePullLimits, retryAt } from '../pod-lifecycle/restart-back-off.ts';
import type { ImageAccess } from './image-access.ts';
import { nameProblem, withDefaultTag } from './image-name.ts';

/** Where the image of a container that is about to start stands. */
export type ImageState =
  | { readonly kind: 'ready'; readonly imageRef: string; readonly uid: bigint | undefined; readonly username: string }
  | { readonly kind: 'pulling' }
  | {
      readonly kind: 'failed';
      readonly reason: string;
      readonly message: string;
      readonly retryAt: Milliseconds | undefined;
    };

interface Pull {
  /** Undefined while it runs. */
  outcome: { readonly imageRef: string } | { readonly error: string; readonly failedAt: Milliseconds } | undefined;
  backOff: BackOffEntry | undefined;
  /** The failure has been seen as `ErrImagePull`; from now on it is `ImagePullBackOff`. */
  isTold: boolean;
}

/** How long a fresh failure is `ErrImagePull`. */
const settleDelay: Milliseconds = 1_000;

/** Brings images to the node for all its pods; at most `parallelMax` pulls run at once, the rest wait in order. */
export class ImagePuller {
  /** By pod uid, then by image. */
  private readonly pulls = new Map<string, SmallMap<string, Pull>>();
  private readonly queue: (() => Promise<void>)[] = [];
  private active = 0;

  constructor(
    private readonly cri: Cri,
    private readonly clock: Clock,
    private readonly events: PodEvents,
    private readonly parallelMax = 5,
    private readonly access?: ImageAccess,
  ) {}

  /** Takes the next step for the container's image. Never waits for a pull: `wake` is called when one ends. Its span is a child of `parent`. */
  async prepare(
    pod: Pod,
    container: Container,
    sandbox: cri.PodSandboxConfig,
    wake: () => void,
    parent?: RecordedSpan,
  ): Promise<ImageState> {
    const problem = nameProblem(container.image ?? '');
    if (problem) {
      this.events.containerEvent(pod, container.name, 'Warning', 'InspectFailed', problem);
      this.events.containerEvent(pod, container.name, 'Warning', 'Failed', 'Error: InvalidImageName');
      return { kind: 'failed', reason: 'InvalidImageName', message: problem, retryAt: undefined };
    }
    const image = withDefaultTag(container.image ?? '');
    const policy = container.imagePullPolicy ?? (image.endsWith(':latest') ? 'Always' : 'IfNotPresent');
    const ofPod = this.pulls.getOrInsertComputed(pod.metadata.uid, () => new SmallMap());
    const pull = ofPod.get(image);
    if (pull && pull.outcome === undefined) return { kind: 'pulling' };
    const pulledRef = pull?.outcome && 'imageRef' in pull.outcome ? pull.outcome.imageRef : undefined;
    const present = policy === 'Always' && pulledRef === undefined ? undefined : await this.find(image);
    if (pulledRef !== undefined && present) {
      ofPod.delete(image);
      return ready(present, pulledRef);
    }
    if (present && (await this.access?.mayUse(pod, image, present.id)) !== false) {
      const message = `Container image "${container.image}" already present on machine and can be accessed by the pod`;
      this.events.containerEvent(pod, container.name, 'Normal', 'Pulled', message);
      return ready(present, present.id);
    }
    if (policy === 'Never') {
      const message = `Container image "${container.image}" is not present with pull policy of Never`;
      this.events.containerEvent(pod, container.name, 'Warning', 'ErrImageNeverPull', message);
      this.events.containerEvent(pod, container.name, 'Warning', 'Failed', 'Error: ErrImageNeverPull');
      return { kind: 'failed', reason: 'ErrImageNeverPull', message, retryAt: undefined };
    }
    if (pull?.outcome && 'error' in pull.outcome) {
      const failed = this.stillBackingOff(pod, container, pull, pull.outcome);
      if (failed) return failed;
    }
    const span = parent?.child({ name: 'pull image', attributes: { 'container.image.name': image } });
    this.startPull(pod, container, image, sandbox, ofPod, (hasFailed) => {
      span?.end(hasFailed ? 'ErrImagePull' : undefined);
      wake();
    });
    return { kind: 'pulling' };
  }

  get isPulling(): boolean {
    return this.active > 0;
  }

  forget(podUid: string): void {
    this.pulls.delete(podUid);
  }

  private stillBackingOff(
    pod: Pod,
    container: Container,
    pull: Pull,
    { error, failedAt }: { error: string; failedAt: Milliseconds },
  ): ImageState | undefined {
    const at = retryAt(pull.backOff, failedAt, this.clock.now(), imagePullLimits);
    if (at === undefined) return undefined;
    if (!pull.isTold) {
      pull.isTold = true;
      return {
        kind: 'failed',
        reason: 'ErrImagePull',
        message: error,
        retryAt: Math.min(at, this.clock.now() + settleDelay),
      };
    }
    this.events.containerEvent(pod, container.name, 'Normal', 'BackOff', `Back-off pulling image "${container.image}"`);
    this.events.containerEvent(pod, container.name, 'Warning', 'Failed', 'Error: ImagePullBackOff');
    const message = `Back-off pulling image "${container.image}": ErrImagePull: ${error}`;
    return { kind: 'failed', reason: 'ImagePullBackOff', message, retryAt: at };
  }

  private startPull(
    pod: Pod,
    container: Container,
    image: string,
    sandbox: cri.PodSandboxConfig,
    ofPod: SmallMap<string, Pull>,
    ended: (hasFailed: boolean) => void,
  ): void {
    const pull: Pull = { outcome: undefined, backOff: ofPod.get(image)?.backOff, isTold: false };
    ofPod.set(image, pull);
    const askedAt = this.clock.monotonic();
    this.events.containerEvent(pod, container.name, 'Normal', 'Pulling', `Pulling image "${container.image}"`);
    this.queue.push(async () => {
      const startedAt = this.clock.monotonic();
      try {
        const found = await this.pullFor(pod, image, sandbox);
        const now = this.clock.monotonic();
        const took = `${pullDuration(now - startedAt)} (${pullDuration(now - askedAt)} including waiting)`;
        const reason = fallbackReason(found, image);
        const outcome =
          reason === undefined
            ? `Successfully pulled image "${container.image}" in ${took}`
            : `Using the loaded image "${container.image}", not one from its registry: ${reason}`;
        const message = `${outcome}. Image size: ${found.size} bytes.`;
        this.events.containerEvent(pod, container.name, 'Normal', 'Pulled', message);
        pull.outcome = { imageRef: found.id };
      } catch (error) {
        const text = describeCriError(error);
        this.events.containerEvent(
          pod,
          container.name,
          'Warning',
          'Failed',
          `Failed to pull image "${container.image}": ${text}`,
        );
        this.events.containerEvent(pod, container.name, 'Warning', 'Failed', 'Error: ErrImagePull');
        const failedAt = this.clock.now();
        pull.backOff = afterRetry(pull.backOff, failedAt, failedAt, imagePullLimits);
        pull.outcome = { error: text, failedAt };
      }
      ended('error' in pull.outcome);
    });
    this.drain();
  }

  private async pullFor(pod: Pod, image: string, sandboxConfig: cri.PodSandboxConfig): Promise<cri.Image> {
    const pullWith = async (auth?: cri.AuthConfig) => {
      const { imageRef } = await this.cri.pullImage({ image: imageSpec(image), auth, sandboxConfig });
      const found = await this.find(imageRef);
      if (!found) throw new CriError('notFound', `image "${image}" was removed as soon as it was pulled`);
      return found;
    };
    const isFallback = (found: cri.Image) => fallbackReason(found, image) !== undefined;
    return this.access ? this.access.pull(pod, image, pullWith, isFallback) : pullWith();
  }

  private async find(image: string): Promise<cri.Image | undefined> {
    return (await this.cri.imageStatus({ image: imageSpec(image), verbose: false })).image;
  }

  private drain(): void {
    while (this.active < this.parallelMax) {
      const next = this.queue.shift();
      if (!next) return;
      this.active++;
      void next().finally(() => {
        this.active--;
        this.drain();
      });
    }
  }
}

function ready(image: cri.Image, imageRef: string): ImageState {
  return { kind: 'ready', imageRef, uid: image.uid?.value, username: image.username };
}

/** Why the runtime's pull has taken a loaded image, if it has. */
function fallbackReason({ spec }: cri.Image, image: string): string | undefined {
  const annotations = spec?.annotations ?? {};
  // Another runtime may accept names that ours does not parse.
  return Object.keys(annotations).some((key) => key.startsWith('orrery.dev/'))
    ? annotations[fallbackAnnotation(image)]
    : undefined;
}

/** Go's `Duration` cut to milliseconds. */
function pullDuration(duration: Milliseconds): string {
  const whole = Math.floor(duration);
  return whole < 1000 ? `${whole}ms` : `${whole / 1000}s`;
}
