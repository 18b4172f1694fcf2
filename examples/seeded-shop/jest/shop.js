exports.seeded = '100 orders, 5050 cents';

/** Sends one request to the shop, without a retry. */
exports.orders = async (cluster, method) => {
  const response = await fetch(`http://${await cluster.address('shop')}/cgi-bin/orders`, { method });
  return (await response.text()).trim();
};
