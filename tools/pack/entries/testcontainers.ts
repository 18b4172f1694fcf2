/** A cluster with real containers as a module of Testcontainers. It needs your own installation of the package `testcontainers`. */

export {
  OrreryContainer,
  type RemoteChaos,
  type RemoteClock,
  type RemoteFault,
  StartedOrreryContainer,
} from '@orrery/testing/testcontainers';
