import { Pod } from '@orrery/api';
import { certManagerPartOf, standInAnnotation } from '@orrery/api/simulation';
import type { AdmissionPlugin } from '../admission/admission.ts';
import type { AdmissionAttributes } from '../admission/admission-attributes.ts';
import { objectOf } from '../admission/admission-subject.ts';

/** Marks the containers of a new pod whose work `simulated-certificate-controller` does, so that kubelets do not report them as not run. */
export class StandInAdmission implements AdmissionPlugin {
  readonly name = 'SimulatedStandIns';
  readonly about: AdmissionPlugin['about'] = [Pod];

  admit(attributes: AdmissionAttributes): undefined {
    const pod = attributes.operation === 'CREATE' ? objectOf(attributes, Pod) : undefined;
    const names = pod?.spec.containers?.filter(({ image }) => certManagerPartOf(image)).map(({ name }) => name);
    if (pod && names?.length)
      pod.metadata.annotations = { ...pod.metadata.annotations, [standInAnnotation]: names.join() };
  }
}
