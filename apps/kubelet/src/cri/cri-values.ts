import { mountPropagations } from '@orrery/cri';
import type * as cri from '@orrery/proto/cri';

/** CRI's timestamps are nanoseconds; 0 means never. cri-dockerd sends Go's zero time instead, which is negative. */
export function millisecondsOf(nanoseconds: bigint): number {
  return nanoseconds > 0n ? Number(nanoseconds / 1_000_000n) : 0;
}

/** An image by its reference. */
export function imageSpec(image: string): cri.ImageSpec {
  return { image, annotations: {}, userSpecifiedImage: image, runtimeHandler: '', imageRef: '' };
}

export function hostMount(hostPath: string, containerPath: string, readonly: boolean, propagation?: string): cri.Mount {
  return {
    containerPath,
    hostPath,
    readonly,
    selinuxRelabel: false,
    propagation: propagationOf(propagation),
    uidMappings: [],
    gidMappings: [],
    recursiveReadOnly: false,
    image: undefined,
    imageSubPath: '',
  };
}

function propagationOf(propagation: string | undefined): cri.MountPropagation {
  switch (propagation) {
    case 'HostToContainer':
      return mountPropagations.hostToContainer;
    case 'Bidirectional':
      return mountPropagations.bidirectional;
    default:
      return mountPropagations.private;
  }
}
