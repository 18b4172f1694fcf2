module.exports = {
  roots: ['jest'],
  globalSetup: './jest/setup.js',
  globalTeardown: './jest/teardown.js',
  testTimeout: 180_000,
};
