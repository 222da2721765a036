// SPDX-License-Identifier: Apache-2.0
// Undo never overwrites a later change, so it is conditional on the revision that it reverts. Undoing the later change
// brings back that version under a new revision, which the link's history then shows to be the same.
import { ShortlinkError } from '@shortlink/client';
import type { Api } from '@shortlink/client';
import { api, hasStatus } from '../state/api.ts';
import { session } from '../state/session.ts';

/** Calls `write` with the revision of the link, provided that the link is as it was at `revision`. */
export async function ifUnchanged(
  { code, revision }: Pick<Api.Link, 'code' | 'revision'>,
  write: (ifRevision: number) => Promise<unknown>,
): Promise<undefined> {
  try {
    await write(revision);
  } catch (error) {
    if (!hasStatus(error, 412)) throw error;
    const { versions } = await api.linkHistory({ code });
    const own = versions.find((version) => version.revision === revision);
    const later = versions.filter((version) => version.revision > revision);
    const [latest] = later;
    if (own === undefined || latest === undefined) throw error;
    // A version does not show its password.
    const isSame = contentOf(latest) === contentOf(own) && !later.some(({ changed }) => changed.includes('password'));
    if (!isSame) throw isOwnChange(own, later) ? changedAgain() : error;
    await write(latest.revision);
  }
}

function contentOf({ action, link }: Api.LinkVersion): string {
  return JSON.stringify([action === 'deleted', { ...link, revision: 0, updatedAt: '', usedVisits: undefined }]);
}

/** Without authentication, all changes have the same actor. */
function isOwnChange(own: Api.LinkVersion, later: readonly Api.LinkVersion[]): boolean {
  return session.value.user?.authentication === true && later.every(({ actor }) => actor === own.actor);
}

function changedAgain(): ShortlinkError {
  const details = { status: 412, kind: 'precondition-failed', field: undefined, isRetryable: false };
  return new ShortlinkError('you have changed this link again; undo the later change first', details);
}
