import { ApiError, type KubernetesRelease, ResourceTable, unknownResource } from '@orrery/api';

/** A 404 in plain text, from Go's HTTP server: no API group of upstream's claims the path. */
export class PageNotFound extends ApiError {
  constructor() {
    super(unknownResource().status);
  }
}

export function pageNotFound(release: KubernetesRelease): ApiError {
  if (!release.has('unknownPathsGetAStatus')) return new PageNotFound();
  const { details: _, ...status } = unknownResource().status;
  return new ApiError({ ...status, message: '404 page not found' });
}

/** The 404 for a path at which nothing is served. */
export function unknownPath(path: string, release: KubernetesRelease): ApiError {
  const [, root, group] = path.split('/');
  const isBuiltIn =
    root === 'api' ||
    (root === 'apis' &&
      ResourceTable.builtIn()
        .groupVersions()
        .some((served) => served.group === group));
  return isBuiltIn ? unknownResource() : pageNotFound(release);
}
