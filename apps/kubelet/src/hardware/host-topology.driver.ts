import { readFile } from 'node:fs/promises';
import { totalmem } from 'node:os';
import { parseCpuList } from '../configuration/cpu-list.ts';
import type { NumaNode } from './stock.ts';

/** A kernel without NUMA has one node with everything. */
export async function hostTopology(): Promise<NumaNode[]> {
  const ids = await listIn('node/online');
  if (ids.length === 0) return [{ id: 0, memoryBytes: totalmem(), cores: await coresIn('cpu/online') }];
  return Promise.all(
    ids.map(async (id) => ({
      id,
      memoryBytes: Number(/MemTotal: +(\d+)/.exec(await textIn(`node/node${id}/meminfo`))?.[1] ?? 0) * 1024,
      cores: await coresIn(`node/node${id}/cpulist`),
    })),
  );
}

async function coresIn(file: string): Promise<number[][]> {
  const cpus = await listIn(file);
  const siblings = await Promise.all(cpus.map((cpu) => listIn(`cpu/cpu${cpu}/topology/thread_siblings_list`)));
  return [...Map.groupBy(cpus, (cpu, at) => siblings[at]?.[0] ?? cpu).values()];
}

async function listIn(file: string): Promise<number[]> {
  return parseCpuList(await textIn(file)) ?? [];
}

function textIn(file: string): Promise<string> {
  return readFile(`/sys/devices/system/${file}`, 'utf8').catch(() => '');
}
