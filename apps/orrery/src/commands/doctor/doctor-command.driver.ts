import { clusterCidr } from '@orrery/cluster';
import { namespacesProblem } from '@orrery/container-runtime';
import { plainLines } from '@orrery/runtime';
import type { Call } from '../../command-line/command.ts';
import { chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { dockerAdvice } from '../../host/docker-advice.ts';
import { firewallRules } from '../../host/firewall-rules.ts';
import { activeFirewall } from '../../host/firewalld.driver.ts';
import { type HostCheck, hostChecks } from '../../host/host-checks.ts';
import { hostFacts } from '../../host/host-facts.driver.ts';
import { iptablesModules } from '../../host/kernel-modules.driver.ts';
import { missingLoopbackAliases } from '../../host/loopback-aliases.driver.ts';
import { rootlessChecks } from '../../host/rootless-checks.ts';
import { chooseMode } from '../../options/mode-choice.ts';
import { optionsOfSpec } from '../../options/up-options.ts';
import type { Paint } from '../../terminal/terminal.ts';
import { type EngineCheck, engineCheck } from './engine-check.driver.ts';
import { runModeCheck } from './run-mode-check.ts';

const headings: Record<HostCheck['neededFor'], string> = {
  nats: 'NATS, for --processes and --topology ha',
  containers: 'Real containers',
  optional: 'Optional',
};

/** Prints what the host can do, what is missing and how to fix it. Changes nothing, and succeeds: the smallest cluster runs wherever this does. */
export async function doctor({ values, terminal }: Call): Promise<void> {
  const facts = { ...hostFacts(chosenCluster(values).root), iptablesModules: iptablesModules() };
  const firewall = firewallAdvice();
  const [checks, rootless] = [hostChecks(facts), rootlessChecks(facts)];
  const aliases = await missingLoopbackAliases();
  if (aliases) checks.push(aliases);
  const { bus, containers } = chooseMode(optionsOfSpec({}), checks);
  const { platform, arch } = process;
  const { node } = process.versions;
  const pods = containers === 'runc' ? 'real containers' : 'simulated pods';
  const [problem, docker] = await Promise.all([namespacesProblem(), facts.hasDocker ? engineCheck() : undefined]);
  const run = runModeCheck(platform, problem);
  terminal.result(
    { platform, arch, node, up: { bus, containers }, run, checks, rootless, firewall, docker },
    `${platform} ${arch}, Node ${node}`,
    ...Object.entries(headings).flatMap(([feature, heading]) => [
      `\n${terminal.paint('bold', heading)}`,
      ...checks.filter(({ neededFor }) => neededFor === feature).map((check) => line(check, terminal.paint)),
    ]),
    ...(rootless.length > 0 ? [`\n${terminal.paint('bold', 'In place of root, for --containers runc')}`] : []),
    ...rootless.map((check) => line(check, terminal.paint)),
    ...(docker ? [`\n${terminal.paint('bold', 'For --driver docker')}`, engineLine(docker, terminal.paint)] : []),
    ...(firewall
      ? [
          `\n${terminal.paint('bold', 'Firewall, for a cluster of several hosts')}`,
          `  ${firewall.name} filters this host's traffic. Set HOSTS to the addresses of all hosts, and run this as root on each:`,
          `    ${firewall.command}`,
        ]
      : []),
    `\n${terminal.paint('bold', 'Local binaries, for --run')}`,
    line({ ...run, name: 'namespaces', neededFor: 'optional', ok: run.mode === 'namespaces' }, terminal.paint),
    ...run.limits.map((limit) => `  limit    ${limit}`),
    `\norrery up would use ${bus === 'nats' ? 'NATS' : 'the in-memory bus'} and ${pods}.`,
    ...(docker?.ok && dockerAdvice(facts) ? ['Docker can run real containers here: orrery up --driver docker'] : []),
    'startCluster(), orrery envtest and orrery up --bus memory need only Node.',
  );
}

function firewallAdvice(): { name: string; command: string } | undefined {
  const name = activeFirewall();
  return name && { name, command: firewallRules(clusterCidr, ['$HOSTS'])[name] };
}

function engineLine({ ok, detail }: EngineCheck, paint: Paint): string {
  return `  ${ok ? `${paint('green', 'ok')}       engine:` : `${paint('yellow', 'unusable')}`} ${plainLines(detail)}`;
}

function line({ name, ok, detail, fix, neededFor }: HostCheck, paint: Paint): string {
  if (ok) return `  ${paint('green', 'ok')}       ${name}: ${plainLines(detail)}`;
  return `  ${paint(neededFor === 'optional' ? 'yellow' : 'red', 'missing')}  ${plainLines(detail)}\n           fix: ${fix}`;
}
