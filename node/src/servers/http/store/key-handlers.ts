// SPDX-License-Identifier: Apache-2.0
// Implements the operations on the key-value store.
import { bytesFields, bytesOf } from '@shortlink/api/bytes-fields.ts';
import type { Json } from '@shortlink/api/operation.ts';
import type { keyOperations, keyValue } from '@shortlink/api/resources/keys.ts';
import { prefixEnd, utf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { KvRow } from '../../../core/statemachine/reads/base/reads.ts';
import type { KvService } from '../../../services/data/kv/kv.ts';
import type { Handlers } from '../request/handler.ts';

export function keyHandlers(kv: KvService): Handlers<typeof keyOperations> {
  return {
    listKeys: async ({ prefix = '', limit, cursor }, { options }) => {
      const gte = utf8(prefix);
      const range = gte.length === 0 ? {} : { gte, lt: prefixEnd(gte) };
      const page = await kv.range({ ...range, limit, cursor, reverse: false, keysOnly: false }, options);
      return { keys: page.rows.map(keyJson), cursor: page.cursor ?? null, nextCursor: page.cursor };
    },
    getKey: async ({ key }, { options }) => {
      const { row } = await kv.get(utf8(key), options);
      if (row === undefined) throw new ServiceError('notFound', `key "${key}" does not exist`);
      return keyJson(row);
    },
    putKey: async ({ key, body }, { options }) => {
      const put = { key: utf8(key), value: bytesOf(body, 'value'), ifRevision: options.ifRevision };
      const { revision, existed } = await kv.put(put, options);
      return { revision, existed };
    },
    deleteKey: async ({ key }, { options }) => {
      const { revision, existed } = await kv.delete(utf8(key), options);
      return { revision, existed };
    },
  };
}

function keyJson({ key, value, createRevision, revision, version }: KvRow): Json<typeof keyValue> {
  return { ...bytesFields('key', key), ...bytesFields('value', value), createRevision, revision, version };
}
