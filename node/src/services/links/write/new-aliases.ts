// SPDX-License-Identifier: Apache-2.0
// Records new aliases before they are created. A record contains the alias's code, so if that code is generated, this
// node generates it instead of the shard's leader.
import { defined } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { joinCode } from '@shortlink/common/links/domains.ts';
import { isAliasUrl } from '@shortlink/common/links/link-aliases.ts';
import { shardOf } from '../../../core/cluster/cluster-map.ts';
import { codeSpace, drawCode, lacksUnambiguousCodes } from '../../../core/links/codes/code-space.ts';
import { codeDrawsMax } from '../../../core/links/codes/draw-codes.ts';
import { isOffensive } from '../../../core/links/codes/offensive-codes.ts';
import { routingPoint } from '../../../core/links/codes/routing-point.ts';
import type { CreateLink } from '../../../core/links/commands/create-link.ts';
import type { Command } from '../../../core/statemachine/commands/table.ts';
import { inRange } from '../../../core/statemachine/rows/routing-range.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { readHolders } from '../../shared/code-holders.ts';
import { currentMap } from '../../shared/find-shard.ts';
import { recordAliases } from '../aliases/alias-records.ts';
import { alphabetsOf } from '../fields/code-alphabets.ts';
import type { CreateContext } from './new-links.ts';

export function createsAlias(command: Command): command is CreateLink {
  return command.type === 'createLink' && isAliasUrl(command.url) && command.declined !== true;
}

/** Returns the commands, in which every alias has a code and a record. @throws ServiceError */
export async function withRecordedAliases(
  context: CreateContext,
  commands: readonly Command[],
  options: CallOptions,
): Promise<readonly Command[]> {
  const drawn = await Promise.all(
    commands.map(async (command) =>
      createsAlias(command) && command.generated
        ? { ...command, code: await freeCode(context, command, options) }
        : command,
    ),
  );
  const aliases = drawn.filter(createsAlias).map(({ code, url }) => ({ code: defined(code, 'code of an alias'), url }));
  await recordAliases(context, aliases, options);
  return drawn;
}

/** @throws ServiceError */
async function freeCode(context: CreateContext, command: CreateLink, options: CallOptions): Promise<string> {
  for (let draw = 0; draw < codeDrawsMax; draw++) {
    const code = drawnCode(context, command);
    if (code !== undefined && (await readHolders(context, [code], options)).size === 0) return code;
  }
  throw codesExhausted();
}

/** Generates a code, which may be taken, in the shard that the command's idempotency key selects. */
export function drawnCode(
  { shards, policy, random }: CreateContext,
  { dedup, codeLength, domain }: CreateLink,
): string | undefined {
  const shard = defined(shardOf(currentMap(shards), routingPoint(dedup.key, codeLength)), 'shard of a create');
  const alphabet = lacksUnambiguousCodes(shard, codeLength) ? 'full' : alphabetsOf(policy)[0];
  const space = codeSpace(shard, codeLength, alphabet);
  for (let draw = 0; draw < codeDrawsMax; draw++) {
    const path = drawCode(space, random);
    const code = joinCode(path, domain);
    // Appending the domain can move a shard's last code into the next shard's range.
    if (inRange(shard, utf8(code)) && !isOffensive(path)) return code;
  }
  return undefined;
}

export function codesExhausted(): ServiceError {
  return new ServiceError('invalid', 'all codes of this length are taken in this shard; request longer codes');
}
