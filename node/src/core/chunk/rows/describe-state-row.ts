// SPDX-License-Identifier: Apache-2.0
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { decodeLinkLife } from '../../links/rows/link-row.ts';
import { isIndexTombstone } from '../../statemachine/rows/index-row.ts';
import { namespaces, revisionInCreatorIndex } from '../../statemachine/rows/keys.ts';
import { decodeKvValue } from '../../statemachine/rows/kv-row.ts';
import type { RowFacts } from '../format/chunk-row.ts';

/**
 * Returns the revision and expiry of a row that goes into a chunk, and whether it is a tombstone.
 * @throws DecodeError if the row is invalid or does not belong in a chunk.
 */
export function describeStateRow(key: Uint8Array, value: Uint8Array): RowFacts {
  switch (key[0]) {
    case namespaces.link: {
      const { isDead, revision, expiresAtMs } = decodeLinkLife(value);
      return { revision, expiresAtMs, tombstone: isDead };
    }
    case namespaces.linkByCreator: {
      if (key.length < 1 + 8) throw new DecodeError(`invalid key length ${key.length} in the creator index`);
      return {
        revision: revisionInCreatorIndex(key.subarray(1)),
        expiresAtMs: undefined,
        tombstone: isIndexTombstone(value),
      };
    }
    case namespaces.linkByExpiry:
      return { revision: undefined, expiresAtMs: undefined, tombstone: isIndexTombstone(value) };
    // These rows all have the form of key-value pairs.
    case namespaces.record:
    case namespaces.trash:
    case namespaces.eventByTime:
    case namespaces.expiredLinks:
    case namespaces.stream:
    case namespaces.streamByName:
    case namespaces.kv: {
      const row = decodeKvValue(value);
      return { revision: row.revision, expiresAtMs: undefined, tombstone: row.value === undefined };
    }
    default:
      throw new DecodeError(`rows of namespace ${key[0]} are not allowed in a chunk`);
  }
}
