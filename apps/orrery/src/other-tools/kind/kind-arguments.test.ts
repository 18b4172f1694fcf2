import { describe, expect, it } from '@jest/globals';
import { parseKindArguments } from './kind-arguments.ts';

const parse = (line: string) => parseKindArguments(line.split(' '));

describe("kind's command line", () => {
  it.each([
    ['-v 3 create -n=a cluster --config - --retain=false', 'create cluster', { name: 'a', config: '-', retain: false }],
    ['create cluster --name=a --wait=1m30s -qv1', 'create cluster', { name: 'a', wait: '1m30s', quiet: true }],
    ['load docker-image one --nodes a,b --nodes c', 'load docker-image', { nodes: 'a,b,c' }],
    ['get nodes -A', 'get nodes', { 'all-clusters': true }],
    ['delete clusters -A', 'delete clusters', { all: true }],
    ['create cluster -h', 'help', {}],
    ['get pods', 'incomplete', {}],
    ['--version', '--version', {}],
  ])('reads %s', (line, verb, flags) => {
    expect(parse(line)).toMatchObject({ verb, flags });
  });

  // As kind 0.31 prints them.
  it.each([
    ['foo', 'unknown command "foo" for "kind"'],
    ['create cluster x', 'unknown command "x" for "kind create cluster"'],
    ['create cluster --foo', 'unknown flag: --foo'],
    ['create cluster -x', "unknown shorthand flag: 'x' in -x"],
    ['create cluster --name', 'flag needs an argument: --name'],
    ['create cluster --wait 5', 'invalid argument "5" for "--wait" flag: '],
  ])('rejects %s', (line, message) => {
    expect(() => parse(line)).toThrow(message);
  });

  it('names a command that only kind has', () => {
    expect(() => parse('build node-image')).toThrow('Orrery does not support "kind build"');
  });
});
