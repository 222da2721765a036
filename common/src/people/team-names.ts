// SPDX-License-Identifier: Apache-2.0
/** A team's creator ID is this prefix followed by its name. */
export const teamPrefix = 'team:';

/** The HTTP header and gRPC metadata key that selects the team for which a request acts. */
export const teamHeader = 'x-shortlink-team';

export const teamNamePattern = /^[a-z0-9][a-z0-9._-]{0,63}$/;
export const teamNameRule =
  '1 to 64 lower-case letters, digits, dots, hyphens or underscores, starting with a letter or digit';

/** Returns the name in `team:NAME`, or undefined for any other text. */
export function teamNameOf(creatorId: string | undefined): string | undefined {
  const name = creatorId?.startsWith(teamPrefix) === true ? creatorId.slice(teamPrefix.length) : '';
  return teamNamePattern.test(name) ? name : undefined;
}

/** The most groups, and the most listed members, that a team can have. */
export const teamEntriesMax = 500;
