// A test run that is killed with its process group, as soon as its fork has a directory.
const { watch } = require('node:fs');
const { dirname } = require('node:path');
const { startRealCluster } = require('orrery/testing');

async function main() {
  const cluster = await startRealCluster({ fromFile: 'shop.snapshot' });
  const response = await fetch(`http://${await cluster.address('shop', { port: 80 })}/cgi-bin/orders`);
  process.stdout.write(await response.text());
  await cluster.address('absent').catch(({ message }) => process.stdout.write(`absent: ${message}\n`));
  watch(dirname(dirname(cluster.kubeconfig)), () => process.kill(0, 'SIGKILL'));
  await cluster.fork();
}

void main();
