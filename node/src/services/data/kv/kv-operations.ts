// SPDX-License-Identifier: Apache-2.0
// Validates key writes and computes their idempotency fingerprints.
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import type { Dedup } from '../../../core/statemachine/commands/base/dedup.ts';
import type { KvOperation } from '../../../core/statemachine/commands/kv/kv-batch.ts';
import { checkRevision } from '../../shared/check-revision.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';
import { requestDedup, writeOptionalBytes, writeOptionalNumber } from '../../shared/idempotency-keys.ts';
import type { Keyed } from '../../shared/idempotency-keys.ts';

export function dedupOf(
  dependencies: ServiceDependencies,
  type: 'kvPut' | 'kvDelete' | 'kvBatch' | 'kvWrites',
  operations: readonly KvOperation[],
  keyed: Keyed | undefined,
): Dedup {
  const canonical = new ByteWriter().text(type).varint(operations.length);
  for (const { key, value, ifRevision } of operations) {
    writeOptionalNumber(writeOptionalBytes(canonical.bytes(key), value), ifRevision);
  }
  return requestDedup(dependencies, keyed, canonical.finish());
}

/** `path` is the prefix of field names in errors. @throws ServiceError */
export function checkOperation({ key, value, ifRevision }: KvOperation, path: string): void {
  checkKey(key, `${path}key`);
  if (value !== undefined && value.length > limits.kvValueMaxBytes) {
    throw new ServiceError('tooLarge', `value must be at most ${limits.kvValueMaxBytes} bytes`, {
      field: `${path}value`,
    });
  }
  checkRevision(ifRevision, `${path}ifRevision`);
}

/** @throws ServiceError */
export function checkKey(key: Uint8Array, field: string): void {
  if (key.length > 0 && key.length <= limits.kvKeyMaxBytes) return;
  throw new ServiceError('invalid', `key must be 1 to ${limits.kvKeyMaxBytes} bytes`, { field });
}
