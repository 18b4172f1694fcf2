import { ownBuild } from '../../host/own-build.ts';

/** The release of kind whose command line this is. Scripts compare it with the oldest that they support. */
export const kindVersion = '0.31.0';

const system = process.platform === 'win32' ? 'windows' : process.platform;
const architecture = process.arch === 'x64' ? 'amd64' : process.arch;

/** kind's four fields, with Orrery in the place of the Go version. */
export const kindVersionLine = `kind v${kindVersion} orrery${ownBuild.version} ${system}/${architecture}`;
