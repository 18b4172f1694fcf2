import type { ApiClient } from '@orrery/client';
import { isAllowed } from '../../access/is-allowed.ts';
import type { Kind } from '../protocol.ts';

const reviewsAtOnce = 16;

/** The IDs of the kinds that the user may not list. Without a namespace, namespaced kinds are not judged, since their page asks for one. */
export async function deniedKinds(api: ApiClient, kinds: readonly Kind[], namespace: string): Promise<string[]> {
  const denied: string[] = [];
  const judged = kinds.filter(({ namespaced }) => !namespaced || namespace !== '').values();
  const review = async (): Promise<void> => {
    for (const { id, group, resource, namespaced } of judged) {
      if (!(await isAllowed(api, { verb: 'list', group, resource, ...(namespaced && { namespace }) }))) denied.push(id);
    }
  };
  await Promise.all(Array.from({ length: reviewsAtOnce }, review));
  return denied;
}
