// SPDX-License-Identifier: Apache-2.0

/** A CycloneDX 1.5 component, limited to the fields that this project uses. */
export interface Component {
  readonly 'bom-ref': string;
  readonly type: 'application' | 'container' | 'library';
  readonly name: string;
  readonly version: string;
  readonly purl?: string;
  readonly cpe?: string;
  readonly licenses?: readonly { readonly license?: { readonly id: string }; readonly expression?: string }[];
  readonly properties?: readonly { readonly name: string; readonly value: string }[];
  /** The components that this one contains. */
  readonly components?: readonly Component[];
}

export interface Dependency {
  readonly ref: string;
  readonly dependsOn: readonly string[];
}

/** Encodes a version for a package URL. */
export function purlVersion(version: string): string {
  return encodeURIComponent(version).replaceAll('%3A', ':');
}
