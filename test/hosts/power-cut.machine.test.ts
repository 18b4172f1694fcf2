/** @needs nats-server, mkfs.ext4, losetup, perl */
import { it } from '@jest/globals';
import { runPowerCuts } from './power-cuts/power-cuts.ts';

it('a power cut of one host loses and skips no acknowledged event', () => runPowerCuts({ cuts: 1 }), 300_000);
