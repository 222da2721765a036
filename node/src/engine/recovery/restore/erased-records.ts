// SPDX-License-Identifier: Apache-2.0
// Erases the records of the links that a newer state has purged, as `purgeLink` does, and the statistics and shared reports
// of the owners whom it has erased. The generators throw ChunkCorruptError, ObjectMissingError and ObjectStoreError.
import { compareBytes, emptyBytes, fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { isReport } from '../../../core/access/stored-report.ts';
import { readShape } from '../../../core/cluster/map-codec.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import { afterPurge, decodeEvent, encodeEvent } from '../../../core/statemachine/rows/event-row.ts';
import { decodeRecordRow } from '../../../core/statemachine/rows/record-row.ts';
import type { RecordRow } from '../../../core/statemachine/rows/record-row.ts';
import {
  erasedHead,
  internalSeries,
  overviewQualifiers,
  restartedHead,
} from '../../../core/statemachine/rows/series-row.ts';
import { kindsWith } from './record-rules.ts';
import type { Erasure } from './record-rules.ts';
import { changedRecord } from './row-changes.ts';
import type { Change, RecordContent } from './row-changes.ts';
import { alignRows, tableRows } from './state-rows.ts';
import type { Span, StateRows } from './state-rows.ts';

/** What the newer states have erased in all shards. */
export interface Erased {
  readonly codes: Set<string>;
  /** The click series of owners. */
  readonly owners: Set<string>;
}

/** Returns a record's content after its erasure, which is undefined if it is deleted. */
type Content = (revision: Revision) => RecordContent | undefined;

/** Returns false if the record is not affected. */
type Erase = (id: string, record: RecordRow, erased: Erased) => Content | false;

const deleted: Content = () => undefined;

function lasting(value: Uint8Array): RecordContent {
  return { value, expiresAtMs: undefined };
}

function routingKeyOf(id: string): string {
  return id.split('\0', 1).join('');
}

function isOfLink(id: string, { codes }: Erased): boolean {
  return codes.has(routingKeyOf(id));
}

/** The IDs of a link's click series have this form, unlike those of a creator whose ID equals the code. */
function isOfClicks(id: string, erased: Erased): boolean {
  return isOfLink(id, erased) && /^[^\0]*\0[ct]\d+(?:\0|$)/.test(id);
}

function isOfOwner(id: string, { owners }: Erased): boolean {
  return owners.has(id.split('\0', 2).join('\0'));
}

/** The marker comes last, because chunks are cleaned only of what was erased before it was written. */
const erasures: Readonly<Record<Erasure, Erase>> = {
  deleted: (id, _, erased) => isOfLink(id, erased) && deleted,
  clicks: (id, _, erased) => (isOfClicks(id, erased) || isOfOwner(id, erased)) && deleted,
  head(id, _, erased) {
    if (isOfOwner(id, erased)) return (revision) => lasting(restartedHead(revision));
    return isOfClicks(id, erased) && (() => lasting(erasedHead));
  },
  redacted(id, { value, expiresAtMs }, erased) {
    if (!isOfLink(id, erased)) return false;
    const kept = afterPurge(decodeEvent(value));
    return () => kept && { value: encodeEvent(kept), expiresAtMs };
  },
  unlisted(_, { value }, { codes }) {
    const entries = JSON.parse(fromUtf8(value)) as readonly Pick<Link, 'code'>[];
    const kept = entries.filter(({ code }) => !codes.has(code));
    if (kept.length === entries.length) return false;
    return kept.length === 0 ? deleted : () => lasting(utf8(JSON.stringify(kept)));
  },
  report(_, { value }, { codes, owners }) {
    const { code = '', creatorId = '' } = readShape(value, isReport) ?? {};
    return (codes.has(code) || owners.has(internalSeries(creatorId, overviewQualifiers.creator))) && deleted;
  },
  marker: (id, _, { codes, owners }) => (codes.has(id) || owners.has(id)) && (() => lasting(emptyBytes)),
};

/** The first of `states` is the restored one. */
export async function* erasedRecords(
  states: readonly StateRows[],
  shard: Span,
  erased: Erased,
): AsyncGenerator<readonly Change[]> {
  const isHere = (id: string): boolean =>
    compareBytes(shard.start, utf8(id)) <= 0 && (shard.end === undefined || compareBytes(utf8(id), shard.end) < 0);
  const isAffected = [...erased.codes, ...erased.owners].map(routingKeyOf).some(isHere);
  for (const erasure of Object.keys(erasures) as Erasure[]) {
    // Only a shared report and the record of an external ID can be in another shard than their link or owner.
    const isInAnyShard = erasure === 'unlisted' || erasure === 'report';
    if (isInAnyShard ? erased.codes.size + erased.owners.size === 0 : !isAffected) continue;
    // Only a newer state may have a marker, or the head of a series whose clicks are all in segments.
    const compared = erasure === 'head' || erasure === 'marker' ? states : states.slice(0, 1);
    for (const table of kindsWith('erased', erasure)) {
      for await (const rows of alignRows(compared.map((state) => tableRows(state, table, shard)))) {
        yield rows.flatMap(({ id, values }): Change | never[] => {
          const record = values.map(decodeRecordRow).find((one) => one !== undefined);
          const content = record !== undefined && erasures[erasure](id, record, erased);
          if (content === false) return [];
          const place = { table, id, before: values[0] };
          return { listed: [], rows: (revision) => [changedRecord(place, content(revision), revision)] };
        });
      }
    }
  }
}
