/** The name or the folder of a new project cannot be used. The message tells why. */
export class NewControllerError extends Error {
  override readonly name = 'NewControllerError';
}

/** What a project's files call things. Only letters, digits and dashes, so they are safe in code, JSON and YAML. */
export interface ProjectNames {
  /** `BackupPlan`. */
  readonly kind: string;
  /** `backup-plan`. */
  readonly name: string;
  /** `backup-plan-operator`. */
  readonly operator: string;
  readonly image: string;
}

const lengthMax = 40;
/** The generated code imports these. */
const takenNames = ['Deployment', 'Reconciler', 'SyncContext', 'ObjectOf'];

/** From `backup-plan` or `BackupPlan`. */
export function projectNames(name: string): ProjectNames {
  if (name.length > lengthMax || !/^[A-Za-z][A-Za-z0-9]*(-[A-Za-z0-9]+)*$/.test(name)) {
    throw new NewControllerError(
      `a controller is named after its kind, with up to ${lengthMax} letters, digits and dashes, as "website" or "backup-plan", not ${JSON.stringify(name)}`,
    );
  }
  const words = name.split(/-|(?<=[a-z0-9])(?=[A-Z])/);
  const kind = words.map((word) => word.charAt(0).toUpperCase() + word.slice(1)).join('');
  if (takenNames.includes(kind)) {
    throw new NewControllerError(
      `the project's code uses the name ${kind} for something else: take another, such as "my-${name}"`,
    );
  }
  const dashed = words.join('-').toLowerCase();
  const operator = `${dashed}-operator`;
  return { kind, name: dashed, operator, image: `example.org/${operator}:0.1.0` };
}
