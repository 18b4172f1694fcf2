import { existsSync, readdirSync, readlinkSync, realpathSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { isAbsolute, join, resolve } from 'node:path';
import { isExecutable, isFile } from './binary-files.driver.ts';
import { createPlace } from './container-files.driver.ts';
import { isWithin, normalizePath, placeOf } from './container-paths.ts';
import { withNeighbours } from './host-code.ts';
import { needsShowing, pathsIn } from './inherited-paths.ts';
import { formatFstab, type HostEntry, planRoot, privateDirectories } from './plan-root.ts';
import type { ContainerSetup } from './process-launcher.ts';

type RootPlan = ReturnType<typeof planRoot>;

/** Creates a container's mount points and `files`, and returns the path of the fstab that completes its root. */
export function prepareRoot(setup: ContainerSetup, files: Readonly<Record<string, string>>): string {
  const { root, workingDir } = setup;
  const plan = planRoot({
    volumes: setup.mounts,
    hostPaths: [...hostPathsOf(setup), ...inheritedPathsOf(setup)],
    ownPaths: [...Object.keys(files), ...(workingDir === undefined || existsSync(workingDir) ? [] : [workingDir])],
    list,
  });
  reportOmitted(setup, plan);
  createPlaces(setup, plan, files);
  const fstab = join(setup.directory, 'fstab');
  // Its mode shows whether the file system is mounted with noexec.
  writeFileSync(fstab, '', { mode: 0o700 });
  writeFileSync(fstab, formatFstab(plan.mounts, root, !isExecutable(fstab)));
  return fstab;
}

/** Throws where the process would write to the host instead of the volume. */
function reportOmitted(setup: ContainerSetup, { omitted }: RootPlan): void {
  const { directory } = setup.build.mapping;
  const exposed = omitted.find(
    ({ containerPath, isReadOnly }) => !isReadOnly && directory !== '/' && isWithin(containerPath, directory),
  );
  if (exposed)
    throw new Error(
      `cannot mount the volume at ${exposed.containerPath}, so the process would write to ${directory} on the host; map the image from another directory`,
    );
  for (const { containerPath } of omitted)
    setup.notify(`the volume at ${containerPath} is not mounted, because it would cover code on the host`);
}

function createPlaces(
  setup: ContainerSetup,
  { mounts, links }: RootPlan,
  files: Readonly<Record<string, string>>,
): void {
  const { root, workingDir } = setup;
  const own = (path: string) => ({ base: root, names: path.split('/').slice(1), isReadOnly: false });
  for (const path of privateDirectories) createPlace(own(path), 'directory');
  for (const [path, text] of Object.entries(files)) writeFileSync(createPlace(own(path), 'file'), text);
  const volumes = mounts.filter((mount) => setup.mounts.includes(mount));
  for (const mount of mounts) {
    const others = volumes.filter((volume) => volume !== mount);
    createPlace(placeOf(mount.containerPath, others, root), mount.isFile ? 'file' : 'directory');
  }
  if (workingDir !== undefined && !links.some(([path]) => `${workingDir}/`.startsWith(`${path}/`)))
    createPlace(placeOf(workingDir, volumes, root), 'directory');
  for (const [path, target] of links) symlinkSync(target, createPlace(own(path), 'parents'));
}

/** The code, and all that the owner has named, such as `GOCOVERDIR`. */
export function hostPathsOf({ build: { mapping, argv, codePaths } }: ContainerSetup): HostEntry[] {
  const values = Object.values(mapping.env).flatMap((value) => value.split(':'));
  return entriesAt([...withNeighbours(codePaths), mapping.directory, ...argv, ...values]);
}

/** What the process would not see of the files and directories that its inherited variables name, such as `PYTHONPATH`. */
export function inheritedPathsOf({ build: { mapping }, mounts, workingDir }: ContainerSetup): HostEntry[] {
  const own = mounts.map(({ containerPath }) => containerPath);
  if (workingDir !== undefined && !existsSync(workingDir)) own.push(workingDir);
  return entriesAt(Object.values(mapping.inheritedEnv ?? {}).flatMap(pathsIn)).filter(
    // Sockets and terminals stay the host's.
    ({ path, isFile: isLeaf }) => needsShowing(path, own) && (!isLeaf || isFile(path)),
  );
}

/** Those that exist, also with their symlinks resolved. */
function entriesAt(paths: readonly string[]): HostEntry[] {
  return paths
    .filter((path) => isAbsolute(path) && !/^\/(proc|dev\/(std|fd))/.test(path) && existsSync(path))
    .flatMap((path) => [normalizePath(path), realpathSync(path)])
    .filter((path) => path !== '/' && !privateDirectories.includes(path) && existsSync(path))
    .map((path) => ({ path, isFile: !statSync(path).isDirectory() }));
}

/** A directory that is missing or unreadable has no entries. */
function list(directory: string): HostEntry[] {
  try {
    const real = realpathSync(directory);
    return readdirSync(directory, { withFileTypes: true }).map((entry) => {
      const path = join(directory, entry.name);
      const target = entry.isSymbolicLink() ? resolve(real, readlinkSync(path)) : undefined;
      return { path, isFile: !entry.isDirectory(), target };
    });
  } catch {
    return [];
  }
}
