'use strict';
/* Compiles a script that `bundleScript` has written, with V8's code cache. Plain CommonJS, which every test runner can load. */
const { randomUUID } = require('node:crypto');
const fs = require('node:fs');
const { homedir } = require('node:os');
const { dirname, join } = require('node:path');
const { pathToFileURL } = require('node:url');
const { cachedDataVersionTag } = require('node:v8');
const { runInThisContext, Script } = require('node:vm');

// What comes from the cache is counted less precisely by V8's coverage.
const mayCache = process.env.NODE_V8_COVERAGE === undefined;

/** The index of the slices and the digest are within so many bytes of a script's end. */
const trailerBytesMax = 64 * 1024;

/** A cache has the functions that ran before it was written, so each `use` of a script has its own. See `script-slices.ts` for `slice`. */
exports.CachedScript = class CachedScript {
  constructor(bundle, use = '', slice = undefined) {
    this.bundle = bundle;
    // The bundle is ASCII. Read as Latin-1 it stays outside the heap, where it would bring on a full collection during the first start.
    this.source = withBytes(slice ? readSlice(bundle, slice) : fs.readFileSync(bundle), (bytes) =>
      bytes.toString('latin1'),
    );
    // V8 takes a cache for any source of the same length, so the file is named after the digest that ends the script.
    const digest = this.source.slice(this.source.lastIndexOf(' ') + 1).trim();
    // V8 takes a cache only under the version and flags that it was made with.
    const name = `${digest}-${process.arch}-${cachedDataVersionTag()}${use}`;
    this.places = [join(dirname(bundle), 'compiled'), ...usersCacheFolders()].map((folder) => join(folder, name));
  }

  get cacheFile() {
    return this.places.find(isReadable);
  }

  /** Returns the script's entries. `loader` is what the script has of Node's module loader, beside `require`. */
  run(loader) {
    const file = mayCache && this.cacheFile;
    const compile = (cachedData) => new Script(this.source, { filename: this.bundle, cachedData });
    this.script = file ? withBytes(fs.readFileSync(file), compile) : compile(undefined);
    this.lacksCache = mayCache && this.script.cachedDataRejected !== false;
    // Jest gives test files a `process` and a `module` of their own.
    const nodeRequire = runInThisContext('process').getBuiltinModule('node:module').createRequire(this.bundle);
    const entries = {};
    this.script.runInThisContext()(entries, nodeRequire, pathToFileURL(this.bundle).href, loader);
    return entries;
  }

  /** Writes the code of all that has run so far, to the first place that can be written. Without one, starts are only slower. */
  keepCache() {
    this.lacksCache = false;
    if (mayCache) this.places.some((file) => this.wrote(file));
  }

  wrote(file) {
    const draft = `${file}.${randomUUID()}`;
    try {
      fs.mkdirSync(dirname(file), { recursive: true });
      fs.accessSync(dirname(file), fs.constants.W_OK);
      fs.writeFileSync(draft, this.script.createCachedData());
      fs.renameSync(draft, file);
      return true;
    } catch {
      return false;
    }
  }
};

/** Frees the bytes at once: they are megabytes, and a small server may not run a full garbage collection for minutes. */
function withBytes(bytes, use) {
  const result = use(bytes);
  // A short file shares Node's pool.
  if (bytes.length > Buffer.poolSize) bytes.buffer.transfer(0);
  return result;
}

/** Lines that are left out stay as empty ones, so that a stack trace names those of the file. The digest still comes last. */
function readSlice(bundle, slice) {
  const file = fs.openSync(bundle);
  try {
    const { size } = fs.fstatSync(file);
    const trailer = Buffer.alloc(Math.min(size, trailerBytesMax));
    fs.readSync(file, trailer, { position: size - trailer.length });
    const [index, digest] = trailer.toString('latin1').trimEnd().split('\n').slice(-2);
    const ranges = JSON.parse(index.slice('// '.length))[slice];
    const end = `${digest}-${slice}`;
    const bytes = Buffer.allocUnsafeSlow(
      ranges.reduce((sum, [from, to, lines]) => sum + to - from + lines, end.length),
    );
    let offset = 0;
    for (const [from, to, lines] of ranges) {
      bytes.fill('\n', offset, offset + lines);
      offset += lines + fs.readSync(file, bytes, offset + lines, to - from, from);
    }
    bytes.write(end, offset);
    return bytes;
  } finally {
    fs.closeSync(file);
  }
}

function isReadable(file) {
  try {
    fs.accessSync(file, fs.constants.R_OK);
    return true;
  } catch {
    return false;
  }
}

/** For a package that another user has installed. Not for root: under sudo, the home directory may be that of a user. */
function usersCacheFolders() {
  if (process.geteuid?.() === 0) return [];
  try {
    return [join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'orrery/compiled')];
  } catch {
    // A user that the host does not know, as in a container.
    return [];
  }
}
