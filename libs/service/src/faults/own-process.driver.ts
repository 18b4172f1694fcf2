import type { ProcessControl } from '../service.ts';
import { markPause } from './pause-mark.driver.ts';

/** Long enough for the reply to the order to leave. */
const farewellMs = 20;
/** The `cpu` fault pauses ten times a second, and no launcher takes that for a hang. */
const unmarkedMaxMs = 100;

/** The process that this code runs in. It needs no rights, and no supervisor to end a pause. */
export const ownProcess: ProcessControl = {
  kill: () =>
    void setTimeout(() => {
      process.kill(process.pid, 'SIGKILL');
      // The first process of a container is spared its own signals.
      process.exit(137);
    }, farewellMs),
  pause: (duration) => {
    // A short pause only makes the reply late.
    const lead = duration > 5 * farewellMs ? farewellMs : 0;
    if (duration > unmarkedMaxMs) markPause(duration);
    const block = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, duration - lead);
    const blocking = setTimeout(block, lead);
    return () => clearTimeout(blocking);
  },
};
