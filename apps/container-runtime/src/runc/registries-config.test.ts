import { expect, it } from '@jest/globals';
import { checkRegistries } from './registries-config.ts';

it('keeps valid registries as they are', () => {
  const registries = {
    mirrors: { 'docker.io': ['https://mirror.example', 'http://[::1]:5000/prefix'] },
    insecureHosts: ['builds.example:5000'],
    silenceMaxMs: 0,
  };
  expect(checkRegistries(registries)).toEqual({ registries, problems: [] });
});

it.each([
  [{ silenceMaxMs: 'soon' }, {}, /^registries.silenceMaxMs must be a number .*"soon"; using the default/],
  [{ silenceMaxMs: -1 }, {}, /silenceMaxMs .* not -1/],
  [{ mirror: {} }, {}, /^registries.mirror is ignored: it is none of mirrors/],
  [['a.example'], {}, /^registries must be an object/],
  [{ mirrors: ['https://a'] }, { mirrors: {} }, /^registries.mirrors must be an object/],
  [{ mirrors: { r: 'https://a' } }, { mirrors: { r: [] } }, /mirrors\["r"\] must be a list of URLs/],
  [{ mirrors: { r: ['a:5000', 'https://b'] } }, { mirrors: { r: ['https://b'] } }, /\["r"\]\[0\] must be an http/],
  [{ mirrors: { 'https://r': [] } }, { mirrors: { 'https://r': [] } }, /^a key of registries.mirrors must be a host/],
  [{ insecureHosts: ['http://a', 'b'] }, { insecureHosts: ['b'] }, /insecureHosts\[0\] must be a host/],
  [{ insecureHosts: true }, { insecureHosts: [] }, /insecureHosts must be a list/],
  [{ insecureHosts: 'a:1, b' }, { insecureHosts: ['a:1', 'b'] }, /must be a list .*; using \["a:1","b"\]/],
])('names what is wrong in %j, and keeps the rest', (given, registries, problem) => {
  expect(checkRegistries(given)).toEqual({ registries, problems: [expect.stringMatching(problem)] });
});
