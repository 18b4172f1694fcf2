/** How simulated containers are scripted: shared by the API server, the kubelet and the container runtime. */

export * from './simulation/applied-rules.ts';
export * from './simulation/container-script.ts';
export * from './simulation/control-kinds.ts';
export * from './simulation/file-access.ts';
export * from './simulation/import-record.ts';
export * from './simulation/imported-node.ts';
export * from './simulation/resumed-run.ts';
export * from './simulation/rule-definition.ts';
export * from './simulation/run-check.ts';
export * from './simulation/scripted-responses.ts';
export * from './simulation/simulation-annotations.ts';
export * from './simulation/stand-ins.ts';
export * from './simulation/wildcard.ts';
