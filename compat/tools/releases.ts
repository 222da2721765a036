// SPDX-License-Identifier: Apache-2.0
import releases from '../releases.json' with { type: 'json' };

export type ReleasedVersion = keyof typeof releases;

/** Oldest first. */
export const releasedVersions = Object.keys(releases) as readonly ReleasedVersion[];

export function isReleased(version: string | undefined): version is ReleasedVersion {
  return version !== undefined && Object.hasOwn(releases, version);
}

/** Returns the commit that was released as `version`. */
export function commitOf(version: ReleasedVersion): string {
  return releases[version].commit;
}

/** Returns the highest feature level that a release supports. */
export function levelOf(version: ReleasedVersion): number {
  return releases[version].level;
}

/** Returns whether `version` is `first` or a later release. */
export function isSince(version: ReleasedVersion, first: ReleasedVersion): boolean {
  return releasedVersions.indexOf(version) >= releasedVersions.indexOf(first);
}
