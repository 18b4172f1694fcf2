import { spawnSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { EndpointSlice } from '@orrery/api';
import packet from 'dns-packet';
import { Server } from '../cluster/child-process.ts';
import type { OrreryCluster } from '../cluster/orrery-cluster.ts';
import type { Figure } from '../report/figure.ts';
import { percentile } from '../report/statistics.ts';
import { keyOf, type NumberedServices, nodeIp } from './numbered-services.ts';

const seconds = 4;
const steadyRate = 10_000;
const openQuestions = 64;
const coreDnsPort = 1053;

interface Question {
  readonly message: Buffer;
  /** The right reply's code and number of answers. */
  readonly code: number;
  readonly answers: number;
}

export async function measureNames(cluster: OrreryCluster, { api, count }: NumberedServices): Promise<Figure[]> {
  const questions = Array.from({ length: count }, (_, index) => lookUp(keyOf(index + 1).name)).flat();
  const slice = await api.get(EndpointSlice, { namespace: 'kube-system', name: 'kube-dns' });
  const figures = await measure('Orrery', cluster.launcherProcessId, slice?.ports?.[0]?.port ?? 0, questions);
  if (spawnSync('coredns', ['-version']).error) return figures;
  const corefile = join(cluster.folder, 'Corefile');
  const zone = `kubernetes cluster.local {\nkubeconfig ${join(cluster.folder, 'kubeconfig')}\n}`;
  writeFileSync(corefile, `.:${coreDnsPort} {\nbind ${nodeIp}\n${zone}\ncache 30\n}\n`);
  await using coreDns = new Server('coredns', ['-conf', corefile]);
  await once(coreDns.child.stdout ?? coreDns.child, 'data', { signal: AbortSignal.timeout(30_000) });
  return [...figures, ...(await measure('CoreDNS', coreDns.child.pid ?? 0, coreDnsPort, questions))];
}

/** What a pod asks for `NAME.default`: the first domain of its search path misses. */
function lookUp(service: string): Question[] {
  return ['default.default', 'default'].flatMap((middle, exists) =>
    (['A', 'AAAA'] as const).map((type) => ({
      message: packet.encode({ questions: [{ name: `${service}.${middle}.svc.cluster.local`, type }] }),
      code: exists ? 0 : 3,
      answers: type === 'A' ? exists : 0,
    })),
  );
}

async function measure(
  name: string,
  processId: number,
  port: number,
  questions: readonly Question[],
): Promise<Figure[]> {
  const before = processorMs(processId);
  const full = await load(port, questions, (_, replies) => replies + openQuestions);
  const costMs = (processorMs(processId) - before) / full.times.length;
  const { sent, times } = await load(port, questions, (elapsedMs) => (elapsedMs * steadyRate) / 1000);
  return [
    {
      name: `DNS answers: ${name}`,
      value: full.times.length / seconds,
      unit: '/s',
      note: `${(costMs * 1000).toFixed()} µs of processor each`,
    },
    {
      name: `DNS at ${steadyRate} questions a second, p99: ${name}`,
      value: percentile(times, 0.99),
      unit: 'ms',
      note: `${sent - times.length} of ${sent} lost or wrong`,
    },
  ];
}

function processorMs(processId: number): number {
  const [user, system] = readFileSync(`/proc/${processId}/stat`, 'utf8').replace(/.*\) /, '').split(' ').slice(11);
  return (Number(user) + Number(system)) * 10;
}

/** `due`: how many questions should have been sent by now. Returns the milliseconds of each right reply. */
async function load(port: number, questions: readonly Question[], due: (elapsedMs: number, replies: number) => number) {
  await using socket = createSocket({ type: 'udp4', recvBufferSize: 4 << 20 });
  socket.connect(port, nodeIp);
  await once(socket, 'connect');
  const [sentAt, times, begun] = [new Float64Array(0x10000), [] as number[], performance.now()];
  const questionOf = (id: number) => questions[id % questions.length] as Question;
  let [sent, replies] = [0, 0];
  const send = (): void => {
    const now = performance.now();
    while (now - begun < seconds * 1000 && sent < due(now - begun, replies)) {
      const id = sent++ & 0xffff;
      const message = Buffer.from(questionOf(id).message);
      message.writeUInt16BE(id);
      sentAt[id] = now;
      socket.send(message);
    }
  };
  socket.on('message', (reply) => {
    const id = reply.readUInt16BE(0);
    const { code, answers } = questionOf(id);
    if ((reply.readUInt8(3) & 15) === code && reply.readUInt16BE(6) === answers)
      times.push(performance.now() - (sentAt[id] ?? 0));
    replies++;
    send();
  });
  using _ = setInterval(send, 1);
  await sleep(seconds * 1000 + 500);
  return { sent, times };
}
