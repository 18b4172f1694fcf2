const { workerCluster } = require('orrery/testing');
const { orders, seeded } = require('./shop');

test('adds an order', async () => {
  const cluster = await workerCluster();
  expect(await orders(cluster, 'GET')).toBe(seeded);
  expect(await orders(cluster, 'POST')).toBe('101 orders, 6049 cents');
});

test('cancels all orders', async () => {
  const cluster = await workerCluster();
  expect(await orders(cluster, 'GET')).toBe(seeded);
  expect(await orders(cluster, 'DELETE')).toBe('0 orders, 0 cents');
});
