/** What a pass of each step has shown, in the order of the report. */
export const steps = {
  nodes: 'a test pod runs on each node',
  pods: 'pods reach each other',
  packets: 'full-size packets pass between pods',
  services: 'cluster IPs lead to their pods',
  dns: "cluster DNS resolves a new Service's name",
  api: 'pods reach the API server',
  ingress: 'an Ingress leads to its pods',
  removal: 'the test objects are gone',
} as const;

export type Step = keyof typeof steps;

/** The likely cause of a failure. `cures.ts` explains each. */
export type Cause =
  | 'objects-rejected'
  | 'pod-not-running'
  | 'no-endpoints'
  | 'node-forwarding'
  | 'forwarding-rejected'
  | 'pod-traffic-dropped'
  | 'mtu'
  | 'service-rules'
  | 'input-blocked'
  | 'instance-unresponsive'
  | 'namespace-stuck';

/** What was tested, or was to be. */
export interface Subject {
  readonly step: Step;
  /** The node of the client pod. Absent where the result is about the whole cluster. */
  readonly from?: string;
  /** The node of the target. Absent for the cluster IP of DNS, the API or Ingress, and for an endpoint that is on no node. */
  readonly to?: string | undefined;
  /** With its port. */
  readonly address?: string;
}

export type CheckResult = Subject &
  (
    | { readonly state: 'passed' }
    | { readonly state: 'untested'; readonly detail: string }
    | {
        readonly state: 'failed';
        readonly detail: string;
        readonly cause: Cause;
        /** With the cause `mtu`: the largest of the tried packets that arrived. */
        readonly passingBytes?: number | undefined;
      }
  );

export const passed = (subject: Subject): CheckResult => ({ ...subject, state: 'passed' });

export const untested = (subject: Subject, detail: string): CheckResult => ({ ...subject, state: 'untested', detail });

export function failed(subject: Subject, cause: Cause, detail: string, passingBytes?: number): CheckResult {
  return { ...subject, state: 'failed', detail, cause, passingBytes };
}
