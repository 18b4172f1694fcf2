// A user's program beside the installed package: node FILE DRIVER_IMAGE WEB_IMAGE POD. It prints what it has seen, as JSON.
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { OrreryContainer } from 'orrery/testcontainers';
import { GenericContainer, Network } from 'testcontainers';

const [image, webImage, pod] = process.argv.slice(2);
const kubectl = (line, input) =>
  execFileSync('kubectl', ['--kubeconfig=container.kubeconfig', ...line.split(' ')], {
    input,
    encoding: 'utf8',
    stdio: 'pipe',
  });
const messageOf = (error) => error.message;
const seen = { isUsersOwn: new OrreryContainer(image) instanceof GenericContainer };

seen.badFlag = await new OrreryContainer(image).withFlags('--nodse=2').start().catch(messageOf);

const network = await new Network().start();
process.env.ORRERY_DRIVER_IMAGE = image;
process.env.TESTCONTAINERS_HUB_IMAGE_NAME_PREFIX = '127.0.0.1:1/mirror/';
const container = new OrreryContainer().withFlags('--node-names', 'only');
const cluster = await container.withNetwork(network).withNetworkAliases('kube').start();
writeFileSync('container.kubeconfig', cluster.getKubeConfig());
await cluster.loadImage(webImage);
seen.nodes = kubectl('get nodes -o name');

await cluster.copyContentToContainer([{ content: cluster.getAliasedKubeConfig('kube'), target: '/aliased' }]);
const ca = `sed -n 's/.*authority-data: //p' /aliased | base64 -d > /ca`;
const request = `${ca}; curl -sS --cacert /ca "$(sed -n 's/.*server: //p' /aliased)/livez"`;
seen.byAlias = (await cluster.exec(['sh', '-c', request])).output;

seen.missingImage = await cluster.loadImage('absent:1').catch(messageOf);
kubectl('create -f -', pod);
kubectl('wait --for=condition=Ready --timeout=120s pod/web');

await cluster.save('first');
kubectl('exec -i web -- sh', 'echo second > /www/note');
await cluster.reset();
seen.afterReset = kubectl('exec web -- cat /www/note');

await cluster.clock.pause();
const before = await cluster.clock.now();
await cluster.clock.advance(30_000);
seen.advancedMs = (await cluster.clock.now()) - before;
await cluster.clock.resume();

const fault = await cluster.chaos.inject({
  kind: 'api-error',
  resource: 'configmaps',
  userAgent: 'kubectl/*',
  duration: 60_000,
});
seen.duringFault = await Promise.resolve('create configmap one').then(kubectl).catch(messageOf);
seen.fault = await fault.end();
seen.afterFault = kubectl('create configmap two');

await cluster.settle();
seen.problems = (await cluster.problems({ namespace: 'default' })).problems;
await cluster.stop();
await network.stop();
process.stdout.write(JSON.stringify(seen));
