import { expect, it } from '@jest/globals';
import { buildProblem, stepOf } from './build-output.ts';

it.each([
  ['Step 3/20 : FROM node:24 AS node', 'pulling the base images'],
  ['Step 9/20 : RUN apt-get update  && apt-get install', "installing Debian's packages"],
  ['#7 [stage-2 2/8] RUN apt-get update  && apt-get install', "installing Debian's packages"],
  ['#12 [stage-2  6/10] COPY dist /opt/orrery/dist', 'copying Node and Orrery'],
  ['[4/4] STEP 3/14: RUN apt-get $APT_OPTIONS update', "installing Debian's packages"],
  ['#7 1.250 Unpacking runc (1.1.5) ...', undefined],
])('%s is the step %s', (line, step) => {
  expect(stepOf(line)).toBe(step);
});

it.each([
  ['toomanyrequests: You have reached your pull rate limit.', 'run docker login'],
  ['ERROR: failed to solve: debian:bookworm-slim: failed to resolve source metadata', 'cannot pull the base images'],
  ['Get "https://registry-1.docker.io/v2/": dial tcp: lookup failed', 'cannot pull the base images'],
  ['failed to resolve source metadata: error getting credentials - err: exit status 1', 'check credsStore'],
  ['E: Release file for InRelease is not valid yet (invalid for another 2h)', 'clock is behind'],
  ['E: Unable to locate package binutils', "cannot reach Debian's packages"],
  ["E: You don't have enough free space in /var/cache/apt/archives/.", 'docker system df'],
  ['Get "https://registry-1.docker.io/v2/": x509: certificate signed by unknown authority', 'trust store'],
  ['W: Failed to fetch https://m.example/InRelease  Certificate verification failed', 'NODE_EXTRA_CA_CERTS'],
  ['something else', 'try again, or name a ready image with --driver-image'],
])('a build that fails with "%s" is explained', (line, cure) => {
  const problem = buildProblem(['Step 1/2 : FROM debian', line, ''], 'linux');
  expect(problem.split('\n')[0]).toContain(cure);
  expect(problem).toContain(line);
});
