/** Preloaded into a release while it writes a sample, whose certificates would otherwise name this host and its addresses. */
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';

os.hostname = () => 'localhost';
os.networkInterfaces = () => ({});
syncBuiltinESMExports();
