import { inspect } from 'node:util';
import { checkOptionNames } from '@orrery/controller';
import { parseDuration } from '@orrery/runtime';
import type { ClusterSimulation } from '../cluster-model/cluster-simulation.ts';
import { builtInActions } from '../cluster-steps/generate-plan.ts';

const stepsMax = 10_000;

const optionChecks: Record<keyof ClusterSimulation, (name: string, value: unknown) => void> = {
  seed: (name, value) => checkInteger(name, value, 0),
  seeds: (name, value) => checkInteger(name, value, 1),
  steps: (name, value) => checkInteger(name, value, 1, stepsMax),
  plan: checkArray,
  controllers: checkArray,
  actions: checkFunctions,
  invariants: checkFunctions,
  eventually: checkFunctions,
  without: checkArray,
  patience: checkDuration,
  shrinkRuns: (name, value) => checkInteger(name, value, 0),
};

/** In plain JavaScript a wrong option would otherwise look like a run that passes. */
export function checkSimulation(options: ClusterSimulation): void {
  if (!isObject(options)) reject('the argument', 'an object of options', options);
  checkOptionNames('simulateCluster', options, Object.keys(optionChecks));
  for (const [name, value] of Object.entries(options))
    if (value !== undefined) optionChecks[name as keyof ClusterSimulation](name, value);
  for (const [index, one] of (options.controllers ?? []).entries())
    if (Object(one) !== one) reject(`controllers[${index}]`, 'a reconciler or an operator', one);
  checkActions(options);
}

function checkActions({ actions = {}, without = [], plan = [] }: ClusterSimulation): void {
  const builtIn = Object.keys(builtInActions);
  const own = Object.keys(actions);
  const taken = own.find((name) => builtIn.includes(name));
  if (taken !== undefined)
    throw new TypeError(`simulateCluster: "${taken}" is a built-in action; give yours another name`);
  for (const [index, name] of without.entries()) checkOneOf(`without[${index}]`, name, builtIn);
  for (const [index, step] of plan.entries()) {
    checkOneOf(`plan[${index}].action`, step?.action, [...own, ...builtIn]);
    checkInteger(`plan[${index}].at`, step.at, 0);
    checkInteger(`plan[${index}].seed`, step.seed, 0);
  }
}

function checkInteger(name: string, value: unknown, min: number, max = 2 ** 48): void {
  if (typeof value !== 'number' || !Number.isInteger(value) || value < min)
    reject(name, `an integer of at least ${min}`, value);
  if (value > max) reject(name, `at most ${max}`, value);
}

function checkDuration(name: string, value: unknown): void {
  if (typeof value !== 'string' || (parseDuration(value) ?? 0) < 20_000)
    reject(name, 'a duration of at least "20s"', value);
}

function checkArray(name: string, value: unknown): void {
  if (!Array.isArray(value)) reject(name, 'an array', value);
}

function checkFunctions(name: string, value: unknown): void {
  if (!isObject(value)) reject(name, 'an object of named functions', value);
  for (const [key, one] of Object.entries(value as object))
    if (typeof one !== 'function') reject(`${name}.${key}`, 'a function', one);
}

function checkOneOf(name: string, value: string, known: readonly string[]): void {
  if (!known.includes(value)) reject(name, `one of ${known.join(', ')}`, value);
}

function isObject(value: unknown): boolean {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function reject(name: string, expected: string, value: unknown): never {
  throw new TypeError(`simulateCluster: ${name} must be ${expected}, not ${inspect(value, { depth: 0 })}`);
}
