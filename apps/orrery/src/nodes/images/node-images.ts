import {
  AdminAccessError,
  AdminTimeoutError,
  askAdmin,
  NotRunningError,
} from '../../channels/admin/admin-socket.driver.ts';
import { responseTimeoutMs } from '../../channels/admin/wait-timeout.ts';
import type { OtherHost } from '../../channels/hosts/other-host.driver.ts';

type NodeChange = { readonly kind: 'unpack' | 'remove'; readonly node: string; readonly image: string };

/** The launcher's verb `images`. */
export type NodeImageRequest =
  { readonly kind: 'nodes' } | { readonly kind: 'list'; readonly node: string } | NodeChange;

export interface NodeImage {
  readonly id: string;
  /** Its tags, or without any its digests. A build that a later one has replaced has none. */
  readonly references: readonly string[];
  readonly sizeBytes: number;
}

/** The nodes with Orrery's real containers. `undefined` where no launcher responds to this user. */
export function runningNodes(adminSocket: string): Promise<string[] | undefined> {
  return ask<string[]>(adminSocket, { kind: 'nodes' }, responseTimeoutMs).catch((error: unknown) => {
    if ([NotRunningError, AdminAccessError, AdminTimeoutError].some((kind) => error instanceof kind)) return undefined;
    throw error;
  });
}

/** Throws as `askAdmin` does. */
export function imagesOfNode(launcher: string | OtherHost, node: string): Promise<NodeImage[]> {
  return ask(launcher, { kind: 'list', node }, responseTimeoutMs);
}

/** Has no timeout, since an image may be of any size. Throws as `askAdmin` does. */
export function requestOfNode(launcher: string | OtherHost, change: NodeChange): Promise<void> {
  return ask(launcher, change);
}

function ask<T>(launcher: string | OtherHost, request: NodeImageRequest, timeoutMs?: number): Promise<T> {
  const asked = ['images', request] as const;
  return (
    typeof launcher === 'string' ? askAdmin(launcher, asked, timeoutMs) : launcher.ask(asked, timeoutMs)
  ) as Promise<T>;
}
