import { Resolver } from 'node:dns/promises';
import { get } from 'node:http';
import type { Milliseconds } from '@orrery/runtime';
import type { ProbeAnswer } from '../../description/result.ts';
import { failing, ok } from '../../probes/question.ts';
import type { SampledQuestion } from './probe-samples.ts';

/** Of one attempt, each on a new connection: so most attempts reach each of several instances. */
const requestCount = 3;
const timeout: Milliseconds = 1_500;

/** Queries cluster DNS at its cluster IP, as a pod does. */
export function dnsQuestion(server: string, name: string, address: string): SampledQuestion {
  return trafficQuestion('cluster DNS resolves a Service', async (signal) => {
    const resolver = new Resolver({ timeout: 2 * timeout, tries: 1 });
    resolver.setServers([server]);
    signal.addEventListener('abort', () => resolver.cancel());
    const found = await (address.includes(':') ? resolver.resolve6(name) : resolver.resolve4(name));
    return found.includes(address) ? ok() : failing(`${name} is ${found.join(', ')}, not ${address}`);
  });
}

export function ingressQuestion(address: string, hostName: string): SampledQuestion {
  return trafficQuestion(
    'an Ingress serves a page',
    (signal) =>
      new Promise((resolve, reject) => {
        get({ host: address, headers: { host: hostName }, agent: false, signal }, (response) => {
          const answer = response.statusCode === 200 ? ok() : failing(`status ${response.statusCode}`);
          response.on('error', reject).on('end', () => resolve(answer));
          response.resume();
        }).on('error', reject);
      }),
  );
}

function trafficQuestion(claim: string, request: (signal: AbortSignal) => Promise<ProbeAnswer>): SampledQuestion {
  const ask = async (signal: AbortSignal) => {
    const answers = await Promise.all(Array.from({ length: requestCount }, () => request(signal)));
    return answers.find(({ state }) => state !== 'ok') ?? ok();
  };
  return { claim, latencyMax: timeout, timeout, ask };
}
