const { execFileSync } = require('node:child_process');
const { existsSync } = require('node:fs');
const { startRealCluster } = require('orrery/testing');

const file = 'shop.snapshot';

async function seed() {
  const cluster = await startRealCluster();
  await cluster.loadImage('shop.tar');
  execFileSync('sh', ['-e', 'seed.sh'], { env: { ...process.env, KUBECONFIG: cluster.kubeconfig } });
  await cluster.save('seeded');
  await cluster.export(file);
  return cluster;
}

module.exports = async () => {
  globalThis.seeded = existsSync(file) ? await startRealCluster({ fromFile: file }) : await seed();
  globalThis.seeded.share();
};
