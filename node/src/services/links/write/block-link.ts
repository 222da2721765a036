// SPDX-License-Identifier: Apache-2.0
// Blocks and unblocks a link. The state machine rejects every other change to a blocked link.
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { individualCause } from '../../../core/links/rows/blocked-link.ts';
import { readHolders } from '../../shared/code-holders.ts';
import type { MutationOptions, WriteOptions } from '../../shared/dependencies.ts';
import { currentMap } from '../../shared/find-shard.ts';
import { requestDedup } from '../../shared/idempotency-keys.ts';
import { proposeCommand } from '../../shared/propose-command.ts';
import { failureOf } from '../../shared/result-errors.ts';
import { blockedAliases, targetCodeOf } from '../aliases/alias-targets.ts';
import { isStoppedByBan } from '../fields/banned-links.ts';
import type { CreateContext } from './new-links.ts';
import { revivalError } from './write-rules.ts';

interface BlockOptions extends MutationOptions {
  /** Set if the link is blocked or unblocked because it matches a ban. */
  readonly banCause?: string | undefined;
}

/**
 * Unblocking succeeds even if the link's owner or destination is banned, because a blocked link cannot be corrected. It
 * then returns a warning, as does blocking an alias. @throws ServiceError
 */
export async function blockLink(
  dependencies: CreateContext,
  code: string,
  blocked: boolean,
  { banCause, ...options }: BlockOptions,
): Promise<readonly string[]> {
  const canonical = new ByteWriter().text('blockLink').text(code).uint8(Number(blocked));
  const dedup = requestDedup(dependencies, options, canonical.finish());
  const blockCause = banCause ?? (blocked ? individualCause : undefined);
  const attributes = blockCause === undefined ? undefined : { blockCause };
  const command = { type: 'blockLink', dedup, code, blocked, attributes } as const;
  const result = await proposeCommand(dependencies.shards, command, options);
  if (result.kind !== 'link' && result.kind !== 'deleted') throw failureOf(result);
  const target = blocked && result.kind === 'link' ? targetCodeOf(result.link) : undefined;
  if (target !== undefined) return [`${code} is an alias; this does not block its target, ${target}`];
  if (
    !blocked &&
    result.kind === 'link' &&
    isStoppedByBan(dependencies.shards.map(), dependencies.blocklist, result.link)
  )
    return ['a ban or the blocklist still stops the link; link explain names the cause'];
  const error = result.kind === 'link' && !result.link.disabled ? revivalError(dependencies, result.link) : undefined;
  return error === undefined ? [] : [`the link redirects again, although ${error.message}`];
}

/**
 * Runs a deletion, which must throw if it is rejected. A tombstone records no target, so if codes are reused, the tombstone
 * of a blocked link's alias is blocked too. @throws ServiceError
 */
export async function deleteKeepingBlock<T>(
  context: CreateContext,
  code: string,
  { deadlineMs, actor }: WriteOptions,
  deletion: () => Promise<T>,
): Promise<T> {
  if (!currentMap(context.shards).policy.reuseDeadCodes) return deletion();
  const holders = await readHolders(context, [code], { deadlineMs });
  const blocked = await blockedAliases(context, holders.values(), { deadlineMs });
  const result = await deletion();
  if (blocked.has(code)) await blockLink(context, code, true, { deadlineMs, actor });
  return result;
}
