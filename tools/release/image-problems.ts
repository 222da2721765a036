// SPDX-License-Identifier: Apache-2.0
import type { Component } from './bill/component.ts';
import { debianPackages } from './bill/debian.ts';
import type { ImageArchive } from './image-archive.ts';

const application = 'opt/shortlink';
const sbomFile = `${application}/npm.cdx.json`;

export interface Expected {
  readonly version: string;
  readonly architecture: string;
}

/**
 * Checks a release image, and returns its problems: a wrong architecture or version label, a missing SBOM, or missing
 * licenses.
 */
export function imageProblems(image: ImageArchive, { version, architecture }: Expected): string[] {
  const labelled = image.labels['org.opencontainers.image.version'] ?? 'no version';
  return [
    ...(image.architecture === architecture ? [] : [`has the wrong architecture: ${image.architecture}`]),
    // Builds between releases append `+COMMIT` to the version.
    ...(labelled.split('+')[0] === version ? [] : [`has the wrong version label: ${labelled}`]),
    ...(image.files.includes(sbomFile) ? [] : [`has no ${sbomFile}`]),
    ...softwareWithoutLicense(image).map((name) => `has no license text of ${name}`),
  ];
}

function softwareWithoutLicense(image: ImageArchive): string[] {
  const files = new Set(image.files);
  const debian = debianPackages(image.read('var/lib/dpkg/status') ?? '', '').map(({ name }) => name);
  // A package's doc directory may be a symlink to another package's doc directory.
  const isCovered = (name: string): boolean =>
    files.has(`usr/share/doc/${name}/copyright`) || files.has(`usr/share/doc/${name}`);
  return [
    ...(files.has(`${application}/LICENSE`) ? [] : ['shortlink']),
    ...['node', ...debian].filter((name) => !isCovered(name)),
    ...packagesWithoutLicense(image),
  ];
}

function packagesWithoutLicense(image: ImageArchive): string[] {
  const texts = `\n${image.read(`${application}/LICENSES-npm`) ?? ''}`;
  return bundledPackages(image).flatMap(({ name, version }) =>
    texts.includes(`\n${name} ${version}: `) ? [] : [name],
  );
}

/** Returns the npm packages listed in the image's SBOM, which the bundler writes. */
export function bundledPackages(image: ImageArchive): readonly Component[] {
  const sbom = JSON.parse(image.read(sbomFile) ?? '{}') as { readonly components?: readonly Component[] };
  return sbom.components ?? [];
}
