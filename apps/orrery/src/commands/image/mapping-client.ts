import { plain } from '@orrery/runtime';
import { askAdmin } from '../../channels/admin/admin-socket.driver.ts';
import { responseTimeoutMs } from '../../channels/admin/wait-timeout.ts';
import type { MappingReport, MappingRequest, ReportedMapping } from '../../launcher/local-binaries.ts';
import { quoted } from '../../terminal/quoted.ts';
import { table } from '../../terminal/table.ts';
import type { Paint, Terminal } from '../../terminal/terminal.ts';

/** What each image runs, and in which mode. */
export function mappingLines(report: MappingReport): string[] {
  if (report.mappings.length === 0) return [];
  const line = (mapping: ReportedMapping) =>
    `${mapping.image} runs ${commandText(mapping)}${mapping.env.length > 0 ? ` with ${mapping.env.join(', ')}` : ''}`;
  return [...report.mappings.map(line).map(plain), modeLine(report)];
}

/** After a start. A remembered binary may be gone: the cluster runs, and only its containers fail. */
export function announceMappings(report: MappingReport | undefined, terminal: Terminal): void {
  if (report === undefined) return;
  for (const line of mappingLines(report)) terminal.note(line);
  for (const { problem } of report.mappings) if (problem) terminal.warn(problem);
}

/** One row for each running container, and one for each mapping that has none. */
export function mappingTable(report: MappingReport, paint: Paint): string {
  const rows = report.mappings.flatMap((mapping) => {
    const running = mapping.containers.map((one) => [
      `${one.namespace}/${one.pod}`,
      one.container,
      `${one.pid ?? '-'}`,
    ]);
    const cells = running.length > 0 ? running : [['<none>', '-', '-']];
    return cells.map((container) => [mapping.image, ...container, commandText(mapping)]);
  });
  return `${table(['IMAGE', 'POD', 'CONTAINER', 'PID', 'COMMAND'], rows, paint)}\n${modeLine(report)}`;
}

/** A mistyped image would otherwise go unnoticed: its pods become Ready as simulated ones. */
export function mappingWarnings({ mappings }: MappingReport): string[] {
  const unused = (image: string) => `no running container has the image ${image}; compare it with your pods' images`;
  return mappings.flatMap(({ image, problem, containers }) => problem ?? (containers.length > 0 ? [] : unused(image)));
}

function modeLine({ mode, reason }: MappingReport): string {
  if (mode === undefined) return "local binaries run in real containers, in place of the image's program";
  const limits = mode === 'plain' ? '; orrery doctor lists its limits' : '';
  return plain(`local binaries run in ${mode} mode${reason ? `: ${reason}` : ''}${limits}`);
}

function commandText({ command }: ReportedMapping): string {
  return command.map(quoted).join(' ');
}

/** A change may wait for containers to terminate. */
const changeTimeoutMs = 120_000;

export function currentMappings(adminSocket: string): Promise<MappingReport> {
  return askAdmin(adminSocket, ['mappings', {}], responseTimeoutMs);
}

/** Throws as `askAdmin` does. */
export function requestMappings(adminSocket: string, request: MappingRequest): Promise<MappingReport> {
  return askAdmin(adminSocket, ['mappings', request], changeTimeoutMs);
}
