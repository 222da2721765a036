// SPDX-License-Identifier: Apache-2.0
// An imported link keeps its original timestamps and click total in the `origin` attribute. The link's own
// `createdAtMs` and `updatedAtMs` are set to the time of the import, because listings require these timestamps to
// increase monotonically.
//
// Visits that are imported later replace their part of the total. The attribute then holds the rest, and also the number
// of those clicks, so that an update with a new total can subtract them. Such an update also records its time, because
// its total includes the visits until then.

export const originMaxBytes = 40;
/** From this level, `origin` records the dated clicks and the time of the total. */
export const datedClicksLevel = 13;

export interface LinkOrigin {
  readonly createdAtMs?: number | undefined;
  readonly updatedAtMs?: number | undefined;
  readonly clicks?: number | undefined;
}

interface StoredLink {
  readonly createdAtMs: number;
  readonly origin?: string | undefined;
  readonly resetRevision?: number | undefined;
}

export function encodeOrigin({ createdAtMs, updatedAtMs, clicks = 0 }: LinkOrigin): string | undefined {
  if (createdAtMs === undefined) return clicks === 0 ? undefined : `,${clicks}`;
  return `${createdAtMs},${clicks}${updatedAtMs === undefined ? '' : `,${Math.max(0, updatedAtMs - createdAtMs)}`}`;
}

interface OriginChanges extends Omit<LinkOrigin, 'updatedAtMs'> {
  readonly dated?: number;
  readonly totalAtMs?: number;
}

/** Returns the attribute for a new version of a link, which has its own modification time. */
export function changedOrigin(link: StoredLink, changes: OriginChanges): string | undefined {
  const { createdAtMs = originalCreationMs(link), clicks = importedClicks(link), dated = datedClicks(link) } = changes;
  const original = createdAtMs === link.createdAtMs ? undefined : createdAtMs;
  const ageMs = Math.floor(Math.max(0, (changes.totalAtMs ?? totalTimeMs(link)) - link.createdAtMs));
  const counts = `${original ?? ''},${clicks},,${dated}`;
  const timed = `${counts},${ageMs.toString(36)}`;
  // Only counts of tens of millions can leave no room for the time.
  if (ageMs > 0 && timed.length <= originMaxBytes) return timed;
  return dated === 0 ? encodeOrigin({ createdAtMs: original, clicks }) : counts;
}

/** Returns the creation time that clients see. */
export function originalCreationMs(link: StoredLink): number {
  const time = originField(link, 0) ?? '';
  return time === '' ? link.createdAtMs : Number(time);
}

/**
 * Returns the modification time that clients see. For an imported link that has not been updated since the import, this
 * is the original modification time from `origin`.
 */
export function originalUpdateMs(link: StoredLink & { readonly updatedAtMs: number }): number {
  const ageMs = link.updatedAtMs === link.createdAtMs ? originField(link, 2) : undefined;
  return ageMs ? originalCreationMs(link) + Number(ageMs) : link.updatedAtMs;
}

/** A link has no imported total once its clicks were reset, so repeating its import does not undo the reset. */
export function importedClicks(link: Pick<StoredLink, 'origin' | 'resetRevision'>): number {
  if (link.resetRevision !== undefined) return 0;
  return Number(originField(link, 1) ?? 0);
}

/** Returns the clicks that were imported as visits, and that any total from the old system includes. */
export function datedClicks(link: Pick<StoredLink, 'origin'>): number {
  return Number(originField(link, 3) ?? 0);
}

/** Returns when the total was imported, which is the time before which it includes visits. */
export function totalTimeMs(link: StoredLink): number {
  return link.createdAtMs + Number.parseInt(originField(link, 4) ?? '0', 36);
}

/** Returns one of the comma-separated fields. `split` is several times slower, and bulk work reads them for each link. */
function originField({ origin }: Pick<StoredLink, 'origin'>, index: number): string | undefined {
  if (origin === undefined) return undefined;
  let start = 0;
  for (let skipped = 0; skipped < index; skipped++) {
    start = origin.indexOf(',', start) + 1;
    if (start === 0) return undefined;
  }
  const end = origin.indexOf(',', start);
  return origin.slice(start, end === -1 ? undefined : end);
}
