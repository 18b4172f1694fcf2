const { workerCluster } = require('orrery/testing');
const { orders, seeded } = require('./shop');

const resets = Number(process.env.RESETS ?? 2);
jest.setTimeout((3 + resets) * 60_000);

test(`has the seeded orders after each of ${resets} resets`, async () => {
  const cluster = await workerCluster();
  for (let done = 0; done < resets; done++) {
    expect(await orders(cluster, 'DELETE')).toBe('0 orders, 0 cents');
    await cluster.reset();
    expect(await orders(cluster, 'GET')).toBe(seeded);
  }
  expect(await orders(cluster, 'DELETE')).toBe('0 orders, 0 cents');
});
