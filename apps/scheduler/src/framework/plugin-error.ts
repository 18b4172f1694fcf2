import { errorMessage } from '@orrery/runtime';

/** A plugin has failed: the pod is tried again later. */
export class PluginError extends Error {
  override readonly name = 'PluginError';
  constructor(
    readonly plugin: string,
    point: string,
    cause: unknown,
  ) {
    super(`running ${point} plugin "${plugin}": ${errorMessage(cause)}`, { cause });
  }
}
