module.exports = () => globalThis.seeded.close();
