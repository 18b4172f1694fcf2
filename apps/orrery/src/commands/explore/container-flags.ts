import type { Flags } from '../../command-line/command.ts';

/** Where real nodes get images from. */
export const imageFlags = {
  'image-archive': {
    value: 'FILE',
    multiple: true,
    about: 'images for real containers, as from docker save; repeatable',
  },
  'runtime-config': { value: 'FILE', about: 'a container-runtime.json, with mirrors and insecure registries' },
} satisfies Flags;

export const containerFlags = {
  containers: { value: 'simulated|runc', about: 'runc: pods run their real images (default: simulated)' },
  ...imageFlags,
} satisfies Flags;

export const imageFlagNames = ['image-archive', 'runtime-config'] as const;
