import { execFileSync } from 'node:child_process';
import { describe, expect, it } from '@jest/globals';
import { quoted } from '../../terminal/quoted.ts';
import { type GreetingFacts, greeting } from './greeting.ts';

const byDefault: GreetingFacts = {
  tookMs: 900,
  mode: 'all services in one process',
  dataFolder: '/work here/.orrery',
  kubeconfig: '/work here/.orrery/kubeconfig',
  logs: '/work here/.orrery/logs',
  simulated: false,
  example: '/work here/k8s-manifests/examples/hello.yaml',
  currentFolder: '/work here',
  program: ['npx', 'orrery'],
};
const commandsOf = (facts: Partial<GreetingFacts>): string[] =>
  greeting({ ...byDefault, ...facts })
    .split('\n')
    .filter((line) => line.startsWith('  '))
    .map((line) => line.trim());

describe('the greeting of a cluster that has come up', () => {
  it('names no folder where the cluster lives in the usual one', () => {
    expect(commandsOf({})).toEqual([
      "export KUBECONFIG='/work here/.orrery/kubeconfig'",
      'kubectl get nodes -o wide',
      'kubectl apply -f k8s-manifests/examples/hello.yaml',
      'kubectl rollout status deployment/hello',
      "curl http://$(kubectl get service hello -o jsonpath='{.spec.clusterIP}')/",
      'npx orrery status',
      'npx orrery down',
    ]);
  });

  it('names the data folder in each command about another cluster', () => {
    expect(commandsOf({ dataFolder: '/work here/second' })).toEqual(
      expect.arrayContaining(['npx orrery status --data second', 'npx orrery down --data second']),
    );
    expect(commandsOf({ dataFolder: "/tmp/it's" })).toContain("npx orrery down --data '/tmp/it'\\''s'");
  });

  it('names files and the program by their paths where it is started from elsewhere', () => {
    const elsewhere = { currentFolder: '/home', program: ['/work here/bin/orrery.js'] };
    expect(commandsOf(elsewhere)).toEqual(
      expect.arrayContaining([
        "kubectl apply -f '/work here/k8s-manifests/examples/hello.yaml'",
        "'/work here/bin/orrery.js' down --data '/work here/.orrery'",
      ]),
    );
  });

  it('reaches simulated pods through the API, since this machine has no way to their addresses', () => {
    const commands = commandsOf({ simulated: true });
    expect(commands.some((command) => command.startsWith('kubectl port-forward service/hello 8080:80'))).toBe(true);
    expect(commands.join()).not.toContain('clusterIP');
  });

  it('speaks PowerShell on Windows', () => {
    expect(commandsOf({ isWindows: true, kubeconfig: 'C:\\kubeconfig', dataFolder: "/tmp/it's" })).toEqual(
      expect.arrayContaining(["$env:KUBECONFIG = 'C:\\kubeconfig'", "npx orrery down --data '/tmp/it''s'"]),
    );
  });

  it('suggests no manifest that is not there', () => {
    expect(commandsOf({ example: undefined }).join()).not.toContain('apply');
  });
});

describe('quoted', () => {
  it.each(['plain/path.1', 'two words', "it's", '$HOME `x` "y" \\', 'a\nb', '', '*', '~', '-n;true'])(
    'makes one word of %j for a shell',
    (word) => {
      expect(execFileSync('sh', ['-c', `printf %s ${quoted(word)}`], { encoding: 'utf8' })).toBe(word);
    },
  );
});

it('suggests a port-forward for rootless containers, and does not call them simulated', () => {
  const text = greeting({ ...byDefault, example: '/hello.yaml', simulated: false, isRootless: true });
  expect(text).toContain('kubectl port-forward');
  expect(text).not.toContain('simulated');
});
