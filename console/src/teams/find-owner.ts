// SPDX-License-Identifier: Apache-2.0
import { ShortlinkError } from '@shortlink/client';

/** The reads of one link, as one owner. */
export interface LinkReads {
  readonly link: () => Promise<unknown>;
  /** Only the history has a deleted or expired link. */
  readonly history: () => Promise<unknown>;
}

const searchedOwnersMax = 20;
const absentStatuses = new Set([403, 404, 410]);

/** Returns the first owner who can read a link. @throws the error of a read that did not show whether they can */
export async function findOwner<Owner>(
  owners: readonly Owner[],
  readsAs: (owner: Owner) => LinkReads,
): Promise<Owner | null> {
  for (const owner of owners.slice(0, searchedOwnersMax)) {
    const { link, history } = readsAs(owner);
    if ((await isFound(link)) || (await isFound(history))) return owner;
  }
  return null;
}

async function isFound(read: () => Promise<unknown>): Promise<boolean> {
  try {
    await read();
    return true;
  } catch (error) {
    if (error instanceof ShortlinkError && absentStatuses.has(error.status)) return false;
    throw error;
  }
}
