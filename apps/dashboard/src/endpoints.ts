import { historyEndpoints } from './history/history-endpoints.ts';
import { objectEndpoints } from './objects/object-endpoints.ts';
import { statusEndpoints } from './status/status-endpoints.ts';

/** Everything that the page can request, by name. The page takes its types from here. */
export const endpoints = {
  ...statusEndpoints,
  ...historyEndpoints,
  ...objectEndpoints,
};

export type Endpoints = typeof endpoints;
