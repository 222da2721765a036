// SPDX-License-Identifier: Apache-2.0
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

interface Lock {
  version: string;
  readonly packages: Record<string, { version?: string }>;
}

/** A release or pre-release version, such as 0.2.0 or 0.2.0-dev. */
const versionPattern = /^\d+\.\d+\.\d+(?:-[\da-z]+(?:\.[\da-z]+)*)?$/;

/** Maps a file glob to the pattern that matches the version in those files. */
const versionPatterns: Readonly<Record<string, RegExp>> = {
  'package.json': /(?<=^ {2}"version": ")[^"]+/m,
  '*/package.json': /(?<=^ {2}"version": ")[^"]+/m,
  'charts/*/Chart.yaml': /(?<=^(?:version|appVersion): )\S+/gm,
  'api/openapi.json': /(?<=^ {4}"x-release": ")[^"]+/m,
  Dockerfile: /(?<=^ARG VERSION=)\S+/gm,
};

const lockFile = 'package-lock.json';
/**
 * The rendered charts. Only the current version is replaced in these files, because they also contain the versions of
 * other programs and of earlier releases.
 */
const rendered = 'e2e/charts/testdata/*.yaml';
const renderedVersionPattern =
  /(?<=app\.kubernetes\.io\/version: |helm\.sh\/chart: shortlink-(?:cluster|operator)-|shortlink\/(?:node|operator):|name: VERSION\s+value: )\d\S+/g;

/**
 * Sets the version of the packages, the lock file, the charts, the images and the OpenAPI document under `root`.
 * @throws Error if a file's version differs from that of the root package.json. No file is changed in that case.
 */
export function setVersion(root: string, version: string): void {
  if (!versionPattern.test(version)) throw new Error(`${version} is not a valid version, such as 0.2.0 or 0.3.0-dev`);
  const current = versionOf(root);
  const read = (path: string): string => readFileSync(join(root, path), 'utf8');
  const changed = new Map([[lockFile, lockWith(version, current, JSON.parse(read(lockFile)) as Lock)]]);
  for (const [files, place] of Object.entries(versionPatterns)) {
    for (const path of globSync(files, { cwd: root })) {
      checkVersions(path, read(path).match(place) ?? [], current);
      changed.set(path, read(path).replace(place, version));
    }
  }
  for (const path of globSync(rendered, { cwd: root })) {
    const text = read(path).replace(renderedVersionPattern, (found) => (found === current ? version : found));
    changed.set(path, text);
  }
  for (const [path, text] of changed) writeFileSync(join(root, path), text);
}

export function versionOf(root: string): string {
  return (JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { readonly version: string }).version;
}

/** Throws if no version was found, or if any version differs from `current`. */
function checkVersions(path: string, found: readonly (string | undefined)[], current: string): void {
  const other = found.find((one) => one !== current);
  if (found.length > 0 && other === undefined) return;
  throw new Error(
    `${path} has the version ${other ?? '(none)'}, but package.json has ${current}: make them equal first`,
  );
}

function lockWith(version: string, current: string, lock: Lock): string {
  // The project's own packages are the entries outside node_modules.
  const own = Object.entries(lock.packages).flatMap(([name, entry]) => (name.includes('node_modules/') ? [] : [entry]));
  checkVersions(lockFile, [lock.version, ...own.map((entry) => entry.version)], current);
  lock.version = version;
  for (const entry of own) entry.version = version;
  return `${JSON.stringify(lock, undefined, 2)}\n`;
}
