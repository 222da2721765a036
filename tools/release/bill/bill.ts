// SPDX-License-Identifier: Apache-2.0
import type { Component, Dependency } from './component.ts';

/**
 * A software bill of materials (SBOM) in CycloneDX 1.5 format. Other fields from `npm sbom` are passed through
 * unchanged.
 */
export interface Bill {
  readonly metadata: { readonly component: Component };
  readonly components: readonly Component[];
  readonly dependencies: readonly Dependency[];
}

/** An image for one architecture. */
export interface ReleasedImage {
  /** `node` or `operator`. */
  readonly program: string;
  readonly architecture: string;
  readonly debian: readonly Component[];
}

export interface Materials {
  readonly version: string;
  readonly npm: Bill;
  /** The Node.js runtime. The npm package, the plugin and the images all use the same version. */
  readonly node: Component;
  /** The libraries that are compiled into the RocksDB binding. */
  readonly binding: readonly Component[];
  readonly images: readonly ReleasedImage[];
}

/** For each program, the workspaces whose dependencies are in its bundle. */
export const bundledWorkspaces: Readonly<Record<string, readonly string[]>> = {
  node: ['api', 'common', 'console', 'importer', 'node', 'proto'],
  operator: ['common', 'operator', 'proto'],
};

/** Returns the SBOM of a whole release: npm's SBOM, extended with Node.js, the native libraries and the images. */
export function billOfMaterials({ version, npm, node, binding, images }: Materials): Bill {
  const release: Component = { 'bom-ref': 'release', type: 'application', name: 'shortlink', version };
  const containers = images.map((image) => containerOf(image, version));
  const others = [node, ...binding, ...images.flatMap((image) => image.debian), ...containers];
  const known = new Map([...npm.components, ...others].map((one) => [one['bom-ref'], one]));
  const rocksdb = npm.components.find(({ name }) => name === 'rocksdb');
  const npmRoot = npm.metadata.component['bom-ref'];
  const dependencies = npm.dependencies.map((one) => {
    if (one.ref === npmRoot) return { ref: 'release', dependsOn: [...one.dependsOn, ...refs([node, ...containers])] };
    return one.ref === rocksdb?.['bom-ref'] ? { ...one, dependsOn: [...one.dependsOn, ...refs(binding)] } : one;
  });
  const ofImages = images.map((image, i) => {
    const prefixes = (bundledWorkspaces[image.program] ?? []).map((name) => `pkg:npm/%40shortlink/${name}@`);
    const workspaces = npm.components.filter(({ purl = '' }) => prefixes.some((prefix) => purl.startsWith(prefix)));
    return { ref: refs(containers)[i] ?? '', dependsOn: refs([...workspaces, node, ...image.debian]) };
  });
  return {
    ...npm,
    metadata: { ...npm.metadata, component: release },
    components: [...known.values()],
    dependencies: [...dependencies, ...ofImages],
  };
}

function containerOf({ program, architecture }: ReleasedImage, version: string): Component {
  const name = `shortlink/${program}`;
  const properties = [{ name: 'architecture', value: architecture }];
  return { 'bom-ref': `${name}:${version}-${architecture}`, type: 'container', name, version, properties };
}

function refs(components: readonly Component[]): string[] {
  return components.map((one) => one['bom-ref']);
}
