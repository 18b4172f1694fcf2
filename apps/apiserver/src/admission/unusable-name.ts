import { pathSegmentErrors } from '@orrery/api';

/** Upstream's plugins look up a missing object with an API client, which fails with this for a name that cannot be part of a URL. */
export function unusableName(name: string): string | undefined {
  if (name === '') return 'resource name may not be empty';
  const texts = pathSegmentErrors(name);
  return texts.length > 0 ? `invalid resource name ${JSON.stringify(name)}: [${texts.join(' ')}]` : undefined;
}
