import { chosenVersion, featureGateWarnings, isBefore, storedReleaseChoice, storedVersion } from '@orrery/api/basics';
import {
  type ClusterSpec,
  fitToMode,
  shapeOf,
  specHeader,
  UsageError,
  withoutFields,
  withoutRedundant,
} from '@orrery/cluster';
import { selfContained } from '@orrery/cluster/user-files';
import { type Command, defaultFlags, type Flags } from '../plan/choices.ts';
import type { State } from './deployment-state.driver.ts';

interface Deployed {
  readonly flags: Flags;
  readonly serviceFiles: readonly string[];
  readonly spec: ClusterSpec;
  readonly addOns: boolean;
}

/** What a command asks for, on top of its file and of the directory's last run. Throws `UsageError`. */
export function deployedSpec(command: Command, last: State | undefined): Deployed {
  const { config, spec: overrides = {}, reset = [] } = command;
  const stored = last && { ...last.spec, ...storedReleaseChoice(last.spec ?? {}) };
  const asked = { ...withoutFields(config?.spec ?? stored ?? {}, reset), ...overrides };
  const keptGates = stored && !reset.includes('featureGates') && versionlessGatesOf(stored);
  const complete = {
    ...asked,
    kubernetesVersion: asked.kubernetesVersion ?? chosenVersion(stored ?? {}),
    ...(keptGates && { featureGates: { ...keptGates, ...asked.featureGates } }),
  };
  const fit = () => fitToMode('deployment', selfContained(complete, '.'));
  const fitted = config ? config.locating(overrides, fit) : fit();
  const { nodes, containers, topology, natsUrl, userServices, ...spec } = fitted.spec;
  // Nothing is written before the components' files have proved good.
  shapeOf(spec, { warn: (message, fields) => command.warn?.(`${message}: ${fields?.problem}`) });
  const [from, to] = [storedVersion(last?.spec ?? {}), chosenVersion(spec)];
  if (last && isBefore(to, from))
    throw new UsageError(
      `${command.folder} is Kubernetes ${from} and cannot be downgraded to ${to}: take a new folder`,
    );
  for (const warning of [...fitted.warnings, ...featureGateWarnings(spec)]) command.warn?.(warning);

  const ofFile = {
    ...(nodes !== undefined && { nodes: String(nodes) }),
    ...(containers !== undefined && containers !== 'auto' && { containers }),
    ...(topology !== undefined && { topology }),
    ...(natsUrl !== undefined && { 'nats-url': natsUrl }),
  };
  const flags = { ...defaultFlags, ...last?.flags, ...ofFile, ...command.flags };
  return {
    flags: { ...flags, topology: flags.topology === 'single' ? 'dev' : flags.topology },
    serviceFiles: command.serviceFiles ?? userServices ?? last?.services?.map(({ file }) => file) ?? [],
    spec: { ...specHeader, ...withoutRedundant(spec) },
    addOns: config !== undefined || (last ?? command.backup)?.addOns === true,
  };
}

/** The objects of a deployment that was written without a version depend on these, so another file or `--feature-gates` does not replace them. */
function versionlessGatesOf({ featureGates = {} }: ClusterSpec): ClusterSpec['featureGates'] {
  const { featureGates: needed = {} } = storedReleaseChoice({});
  return Object.keys(needed).every((gate) => gate in featureGates) ? needed : undefined;
}
