// SPDX-License-Identifier: Apache-2.0

/**
 * Returns the reasons why a commit cannot be released under `tag`. A dry run has no tag, and may use a development
 * version.
 */
export function versionProblems(version: string, changelog: string, tag: string | undefined): string[] {
  if (version.includes('-')) return tag === undefined ? [] : [`${version} is a development version`];
  const heading = /^## .*/m.exec(changelog)?.[0] ?? '';
  const released = /^## (\S+) - \d{4}-\d\d-\d\d$/.exec(heading)?.[1];
  return [
    ...(tag === undefined || tag === `v${version}` ? [] : [`the tag is ${tag}, but the version is ${version}`]),
    ...(released === version ? [] : [`CHANGELOG.md starts with "${heading}" instead of "## ${version} - YYYY-MM-DD"`]),
  ];
}
