import { expect, it } from '@jest/globals';
import { overlayOptions } from './mounts.driver.ts';

const runtime = '/home/somebody/projects/an-operator/.orrery/nodes/node-1/runtime';
const container = `${runtime}/containers/${'f'.repeat(64)}`;
const overlay = (layers: number) => ({
  lower: Array.from({ length: layers }, (_, index) => `${runtime}/images/layers/${String(index).padStart(24, '0')}`),
  upper: `${container}/upper`,
  work: `${container}/work`,
  target: `${container}/rootfs`,
});

it("fits Docker's maximum of 127 layers into one page", () => {
  expect(overlayOptions(overlay(127)).options.length).toBeLessThan(4096);
});

it('refuses options that the kernel would cut off', () => {
  expect(() => overlayOptions(overlay(160))).toThrow('160 layers do not fit');
});
