// SPDX-License-Identifier: Apache-2.0
// Stores links in forms that exist in data but that no service writes, with the commands that were recorded for them.
import { fromHex, utf8 } from '@shortlink/common/bytes.ts';
import { sha256 } from '../../adapters/system/sha256.ts';
import type { CreateLink } from '../../core/links/commands/create-link.ts';
import { decodeCommand } from '../../core/statemachine/command-codec.ts';
import { noDedup } from '../shared/idempotency-keys.ts';
import type { FakeShards } from './fake-shards.ts';

type Fields = Pick<CreateLink, 'code' | 'url'> & Partial<Pick<CreateLink, 'creatorId' | 'expiresAtMs' | 'attributes'>>;

const dedupOf = (text: string): CreateLink['dedup'] => ({
  ...noDedup,
  key: sha256(utf8(text)).slice(0, noDedup.key.length),
});

/** Applies encoded commands at the feature level at which they were recorded. */
export async function applyRecorded(shards: FakeShards, level: number, ...commands: readonly string[]): Promise<void> {
  for (const hex of commands) await shards.writeAtLevel(level, decodeCommand(fromHex(hex)));
}

/** Creates a link with this one command. An alias therefore gets no record in the shard of its target. */
export async function createAtLevel(shards: FakeShards, level: number, fields: Fields): Promise<void> {
  const defaults = { generated: false, codeLength: 8, creatorId: 'anonymous', expiresAtMs: undefined };
  await shards.writeAtLevel(level, {
    type: 'createLink',
    dedup: dedupOf(`create ${fields.code}`),
    reuseDeadCodes: false,
    ...defaults,
    ...fields,
  });
}

/** Blocks a link for a ban, without recording the cause. */
export async function blockWithoutCause(shards: FakeShards, code: string): Promise<void> {
  await shards.writeAtLevel(6, { type: 'blockLink', dedup: dedupOf(`block ${code}`), code, blocked: true });
}
