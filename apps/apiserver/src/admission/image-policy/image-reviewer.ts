import { BoundedMap, type Host, type Milliseconds } from '@orrery/runtime';
import { type ReviewPost, ReviewPostError } from '../../remote-servers/review-post.ts';
import type { ImagePolicyConfiguration } from './image-policy-configuration.ts';
import { type ImageReviewSpec, type ImageReviewStatus, imageReview, imageReviewStatus } from './image-review.ts';

/** Answers that are remembered. */
const answersMax = 1_024;

interface Remembered {
  readonly status: ImageReviewStatus;
  /** On the monotonic clock. */
  readonly until: Milliseconds;
}

/** Asks the backend about images and remembers what it said. */
export class ImageReviewer {
  private readonly answers = new BoundedMap<string, Remembered>(answersMax);

  constructor(
    private readonly post: Pick<ReviewPost, 'send'>,
    private readonly times: Pick<ImagePolicyConfiguration, 'allowTtl' | 'denyTtl'>,
    private readonly clock: Host['clock'],
  ) {}

  /** Throws `ReviewPostError` where the backend says nothing. */
  async review(spec: ImageReviewSpec, signal?: AbortSignal): Promise<ImageReviewStatus> {
    const key = JSON.stringify(spec);
    const { clock } = this;
    const known = this.answers.use(key);
    if (known !== undefined && clock.monotonic() < known.until) return known.status;
    const status = imageReviewStatus(await this.post.send(imageReview(spec), signal));
    if (status === undefined) {
      throw new ReviewPostError('the answer is no ImageReview of imagepolicy.k8s.io/v1alpha1', 'error', false);
    }
    const ttl = status.allowed ? this.times.allowTtl : this.times.denyTtl;
    if (ttl > 0) this.answers.set(key, { status, until: clock.monotonic() + ttl });
    return status;
  }
}
