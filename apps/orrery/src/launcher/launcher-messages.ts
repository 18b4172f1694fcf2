/** What the process of a cluster reports to the one that has started it. */
export type LauncherMessage =
  | 'ready'
  | { readonly obstacles: readonly string[] }
  | { readonly upgraded: string }
  /** The step of an upgrade that begins. */
  | { readonly step: string }
  | { readonly warning: string };

/** The command listens until the cluster is ready. It may be killed at any moment, which is no error here. */
export function tellParent(message: LauncherMessage): void {
  if (process.connected) process.send?.(message, () => undefined);
}
