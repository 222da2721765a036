// SPDX-License-Identifier: Apache-2.0
// Converts key-value rows to gRPC messages.
import { create } from '@bufbuild/protobuf';
import { RowSchema } from '@shortlink/proto/kv.ts';
import type { Row } from '@shortlink/proto/kv.ts';
import type { KvRow } from '../../core/statemachine/reads/base/reads.ts';

export function rowMessage({ key, value, createRevision, revision, version }: KvRow): Row {
  return create(RowSchema, {
    key,
    value,
    createRevision: BigInt(createRevision),
    revision: BigInt(revision),
    version: BigInt(version),
  });
}
