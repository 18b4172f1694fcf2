'use strict';

/** Runs a cluster of one package with a controller that makes a Secret named after the package. Answers the cluster's Secrets. */
async function secretsOf(name) {
  const { Namespace, Secret } = require(`${name}/api`);
  const { done, Reconciler } = require(`${name}/controller`);
  class Marker {
    async reconcile(key, { api }) {
      if (key.name === 'default') await api.create(Secret, { metadata: { namespace: key.name, name } });
      return done();
    }
  }
  Reconciler({ for: Namespace })(Marker);
  const cluster = await require(`${name}/testing`).startCluster();
  await cluster.run(() => new Marker());
  const secrets = await cluster.waitForAll(Secret, (all) => all.length > 0);
  await cluster.close();
  return secrets.map(({ metadata }) => metadata.name);
}

Promise.all(['orrery', 'orrery-next'].map(secretsOf)).then((secrets) => {
  const shareCode = require('orrery/testing').startCluster === require('orrery-next/testing').startCluster;
  process.stdout.write(JSON.stringify({ shareCode, secrets }));
});
