// SPDX-License-Identifier: Apache-2.0
import { checksumsFile } from './checksums.ts';

export const programs = ['node', 'operator'] as const;
export const architectures = ['amd64', 'arm64'] as const;
export const charts = ['shortlink-operator', 'shortlink-cluster'] as const;
/** The CRD file names, which are the same in `crds` and in a release. */
export const crdFiles = [
  'shortlink.dev_shortlinkclusters.yaml',
  'shortlink.dev_shortlinks.yaml',
  'shortlink.dev_shortlinkapikeys.yaml',
];

/** The name of the OpenAPI document, in `api` and in a release. */
export const openApiFile = 'openapi.json';

/** The krew manifest of the kubectl plugin. */
const krewManifest = 'shortlink.yaml';
/** The platforms of the npm package and the plugin, in Node.js notation. */
export const platforms = ['linux-x64', 'linux-arm64'] as const;

export type Program = (typeof programs)[number];
export type Architecture = (typeof architectures)[number];

export function packageFile(version: string): string {
  return `shortlink-platform-${version}.tgz`;
}

export function clientFile(version: string): string {
  return `shortlink-client-${version}.tgz`;
}

export function imageFile(program: Program, version: string, architecture: Architecture): string {
  return `shortlink-${program}-${version}-linux-${architecture}.tar`;
}

export function billFile(version: string): string {
  return `shortlink-${version}.cdx.json`;
}

/** Returns the names of all files in a release. */
export function releaseFiles(version: string): string[] {
  return [
    packageFile(version),
    clientFile(version),
    ...programs.flatMap((program) => architectures.map((one) => imageFile(program, version, one))),
    ...charts.map((chart) => `${chart}-${version}.tgz`),
    ...crdFiles,
    openApiFile,
    ...platforms.map((platform) => `kubectl-shortlink-${version}-${platform}.tar.gz`),
    krewManifest,
    billFile(version),
    checksumsFile,
  ];
}
