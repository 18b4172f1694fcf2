import { ApiError, Namespace } from '@orrery/api';
import type { Task } from '@orrery/runtime';
import type { AdmissionPlugin } from '../admission.ts';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import { admissionForbidden } from '../admission-forbidden.ts';
import type { AdmissionReader } from '../admission-reader.ts';
import { isAbout } from '../admission-subject.ts';

const undeletable = new Set(['default', 'kube-system', 'kube-public']);
/** Who asks what he may do learns nothing of namespaces by it. */
const accessReview = 'localsubjectaccessreviews';

/** Nothing is created in namespaces that do not exist or are on their way out; some namespaces cannot be deleted. */
export class NamespaceLifecycle implements AdmissionPlugin {
  readonly name = 'NamespaceLifecycle';

  constructor(
    private readonly reader: AdmissionReader,
    private readonly deletesDefault = false,
  ) {}

  *admit(attributes: AdmissionAttributes): Task<void> {
    const { operation, info, namespace, name } = attributes;
    if (isAbout(attributes, Namespace)) {
      if (operation !== 'DELETE' || !undeletable.has(name) || (name === 'default' && this.deletesDefault)) return;
      throw admissionForbidden(attributes, 'this namespace may not be deleted');
    }
    if (!info.namespaced || operation !== 'CREATE' || info.resource === accessReview) return;
    if (isTerminating(yield* this.reader.namespace(namespace))) throw terminating(attributes);
  }
}

function isTerminating({ metadata, status }: Namespace): boolean {
  return metadata.deletionTimestamp !== undefined || status?.phase === 'Terminating';
}

function terminating(attributes: AdmissionAttributes): ApiError {
  const { namespace } = attributes;
  const detail = `unable to create new content in namespace ${namespace} because it is being terminated`;
  const { status } = admissionForbidden(attributes, detail);
  const cause = {
    reason: 'NamespaceTerminating',
    message: `namespace ${namespace} is being terminated`,
    field: 'metadata.namespace',
  };
  return new ApiError({ ...status, details: { ...status.details, causes: [cause] } });
}
