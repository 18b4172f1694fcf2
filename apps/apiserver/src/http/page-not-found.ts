import { ApiError, ResourceTable, unknownResource } from '@orrery/api';

/** A 404 in plain text, from Go's HTTP server: no API group of upstream's claims the path. */
export class PageNotFound extends ApiError {
  constructor() {
    super(unknownResource().status);
  }
}

/** The 404 for a path at which nothing is served. */
export function unknownPath(path: string): ApiError {
  const [, root, group] = path.split('/');
  const isBuiltIn =
    root === 'api' ||
    (root === 'apis' &&
      ResourceTable.builtIn()
        .groupVersions()
        .some((served) => served.group === group));
  return isBuiltIn ? unknownResource() : new PageNotFound();
}
