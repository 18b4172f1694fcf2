import { existsSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { type ApiObject, isRecord } from '@orrery/api/objects';
import { kustomizationNames, readManifestPath, scanManifestPath } from './manifest-files.driver.ts';
import {
  type ManifestDocument,
  ManifestError,
  parseDocuments,
  parseManifests,
  type ScannedDocument,
} from './parse-manifests.ts';
import { findTool, runTool } from './render-tool.driver.ts';

/** A kustomization's directory or file. */
export function isKustomization(path: string): boolean {
  if (kustomizationNames.includes(basename(path))) return existsSync(path);
  return kustomizationNames.some((name) => existsSync(join(path, name)));
}

/** What the user's kustomize or kubectl prints. A kustomization that only lists files needs neither. Throws `ManifestError`. */
export function renderKustomization(path: string): ManifestDocument[] {
  return render(path, readManifestPath);
}

/** As `renderKustomization`, with the objects that have a defect if it only lists files. kustomize builds no such object. */
export function scanKustomization(path: string): ScannedDocument[] {
  return render(path, scanManifestPath);
}

function render(path: string, read: (directory: string) => ScannedDocument[]): ScannedDocument[] {
  const directory = kustomizationNames.includes(basename(path)) ? dirname(path) : path;
  const kustomize = findTool('kustomize');
  const tool = kustomize ?? findTool('kubectl');
  try {
    return read(directory);
  } catch (error) {
    // With a cause, a file is missing or malformed.
    if (!(error instanceof ManifestError) || (error.cause && !tool)) throw error;
  }
  if (tool === undefined) throw new ManifestError(directory, 'needs kustomize or kubectl, and neither is on PATH');
  const build = (root: string) => {
    const { output, command } = runTool(directory, tool, [kustomize ? 'build' : 'kustomize', resolve(root)]);
    return parseManifests(output, command);
  };
  const documents = build(directory);
  const files = filesOfObjects(directory, build);
  return documents.map(({ object, origin }) => {
    const file = files.get(idOf(object));
    return { object, origin: file === undefined ? origin : `${file}, built by ${directory}` };
  });
}

/** Builds an overlay that asks kustomize for each object's file. Empty if that fails, as before kustomize 4.5. */
function filesOfObjects(directory: string, build: (root: string) => ManifestDocument[]): Map<string, string> {
  const overlay = realpathSync(mkdtempSync(join(tmpdir(), 'orrery-kustomize-')));
  const files = new Map<string, string>();
  try {
    const real = realpathSync(directory);
    const kustomization = { resources: [relative(overlay, real)], buildMetadata: ['originAnnotations'] };
    writeFileSync(join(overlay, 'kustomization.yaml'), JSON.stringify(kustomization));
    for (const { object } of build(overlay)) {
      const annotation = (object as ApiObject).metadata.annotations?.['config.kubernetes.io/origin'] ?? '';
      const origin = parseDocuments(annotation, directory)[0]?.value;
      const file = isRecord(origin) && !origin.repo && (origin.path ?? origin.configuredIn);
      if (typeof file === 'string' && existsSync(resolve(overlay, file)))
        files.set(idOf(object), join(directory, relative(real, resolve(overlay, file))));
    }
  } catch (error) {
    if (!(error instanceof ManifestError)) throw error;
  } finally {
    rmSync(overlay, { recursive: true, force: true });
  }
  return files;
}

function idOf({ apiVersion, kind, metadata }: ManifestDocument['object']): string {
  return JSON.stringify([apiVersion, kind, metadata.namespace, metadata.name]);
}
