import type { ImageReference } from '@orrery/cri';
import { BoundedMap, errorMessage, type Host, type Milliseconds } from '@orrery/runtime';
import type { RegistryCredentials } from '../cri-service/images.ts';
import { type FoundImage, type ImageSource, RegistryUnreachableError } from './image-source.ts';

const responseTimeout: Milliseconds = 3_000;
/** For a registry that has already kept a pull waiting in vain. */
const shortTimeout: Milliseconds = 300;
const silentRegistriesMax = 256;

export type RegistryVerdict =
  { readonly kind: 'found'; readonly image: FoundImage } | { readonly kind: 'fallback'; readonly reason: string };

/** Looks a loaded image's name up in its registry, without keeping the pods of an offline host waiting. */
export class RegistryCheck {
  private readonly silent = new BoundedMap<string, true>(silentRegistriesMax);

  constructor(
    private readonly registries: ImageSource,
    private readonly host: Pick<Host, 'timers' | 'clock'>,
  ) {}

  /** After the short timeout the request goes on, so that the next pull knows of a registry that is back. */
  async check(reference: ImageReference, credentials: RegistryCredentials | undefined): Promise<RegistryVerdict> {
    const { registry } = reference;
    if (!this.silent.get(registry)) return this.request(reference, credentials);
    const reason = `${registry} did not respond to the previous pull, nor within ${shortTimeout}ms to this one`;
    return this.within(shortTimeout, this.request(reference, credentials), () => ({ kind: 'fallback', reason }));
  }

  private request(reference: ImageReference, credentials: RegistryCredentials | undefined): Promise<RegistryVerdict> {
    const { registry } = reference;
    const abort = new AbortController();
    const startedAt = this.host.clock.monotonic();
    const verdict = this.registries.find(reference, credentials, abort.signal).then(
      (image): RegistryVerdict => {
        this.silent.delete(registry);
        return image ? { kind: 'found', image } : { kind: 'fallback', reason: `${registry} does not have it` };
      },
      (error: unknown): RegistryVerdict => {
        const wasSlow = this.host.clock.monotonic() - startedAt > responseTimeout / 3;
        if (wasSlow && error instanceof RegistryUnreachableError) this.silent.set(registry, true);
        else if (!abort.signal.aborted) this.silent.delete(registry);
        return { kind: 'fallback', reason: errorMessage(error) };
      },
    );
    return this.within(responseTimeout, verdict, () => {
      this.silent.set(registry, true);
      abort.abort();
      return { kind: 'fallback', reason: `${registry} did not resolve it within ${responseTimeout / 1000}s` };
    });
  }

  private within<T>(timeout: Milliseconds, work: Promise<T>, onTimeout: () => T): Promise<T> {
    const late = Promise.withResolvers<T>();
    const timer = this.host.timers.after(timeout, () => late.resolve(onTimeout()));
    return Promise.race([work, late.promise]).finally(() => timer.cancel());
  }
}
