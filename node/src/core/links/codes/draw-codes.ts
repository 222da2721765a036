// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import { joinCode } from '@shortlink/common/links/domains.ts';
import type { Draw } from '../../statemachine/commands/base/command-spec.ts';
import { linkSuffix, namespaces } from '../../statemachine/rows/keys.ts';
import type { ShardScope } from '../../statemachine/rows/keys.ts';
import { inRange } from '../../statemachine/rows/routing-range.ts';
import type { RoutingRange } from '../../statemachine/rows/routing-range.ts';
import { hotGetMany } from '../../statemachine/state/generations.ts';
import type { ShardState } from '../../statemachine/state/shard-state.ts';
import type { StateReader } from '../../statemachine/state/state-reader.ts';
import { codeSpace, drawCode, lacksUnambiguousCodes } from './code-space.ts';
import type { CodeSpace, RandomBytes } from './code-space.ts';
import { isOffensive } from './offensive-codes.ts';

export interface DrawContext {
  readonly reader: StateReader;
  readonly scope: ShardScope;
  readonly state: Pick<ShardState, 'generations'>;
  readonly shardRange: RoutingRange;
  /** Must be cryptographically secure, so that codes are hard to guess. */
  readonly random: RandomBytes;
  readonly unambiguousCodes?: boolean | undefined;
}

/**
 * The maximum number of attempts to generate a code. If three quarters of all codes are taken, one create in a million
 * finds no free code within this limit.
 */
export const codeDrawsMax = 48;
/**
 * If less than 1/`sparseFactor` of the codes are in use, retrying the rare collision is cheaper than looking up every
 * code.
 */
const sparseFactor = 1024;

/**
 * Generates codes for new links. Each draw gets an inoffensive code that is not in `used`, and it is added to `used`. It
 * is free in the applied state with a probability above 99.9%, and is checked again when the command is applied. A draw
 * gets no code if the shard's range has no codes of that length, or if every attempt collided.
 */
export function drawCodes(draws: readonly Draw[], used: Set<string>, context: DrawContext): void {
  const spaces = new Map<number, CodeSpace>();
  let open = draws;
  for (let round = 0; open.length > 0 && round < codeDrawsMax; round++) {
    const doubtful: Draw[] = [];
    const again: Draw[] = [];
    for (const draw of open) {
      const space = spaceOf(draw.length, spaces, context);
      if (space.count === 0n) continue;
      const path = drawCode(space, context.random);
      const code = joinCode(path, draw.domain);
      draw.code = code;
      // Appending the domain can move a shard's last code into the next shard's range.
      const isOutside = draw.domain !== undefined && !inRange(context.shardRange, utf8(code));
      if (isOutside || (isOffensive(path) && draw.isDeclined !== true) || used.has(code)) again.push(draw);
      else if (!isSparse(space, context)) doubtful.push(draw);
      used.add(code);
    }
    if (doubtful.length > 0) again.push(...takenOf(doubtful, context));
    for (const draw of again) draw.code = undefined;
    open = again;
  }
}

function spaceOf(
  length: number,
  spaces: Map<number, CodeSpace>,
  { shardRange, unambiguousCodes }: DrawContext,
): CodeSpace {
  const known = spaces.get(length);
  if (known !== undefined) return known;
  // Nodes with the option route their creates around a shard that lacks such codes, but other nodes do not.
  const isUnambiguous = unambiguousCodes === true && !lacksUnambiguousCodes(shardRange, length);
  const space = codeSpace(shardRange, length, isUnambiguous ? 'unambiguous' : 'full');
  spaces.set(length, space);
  return space;
}

/**
 * Returns whether the code space is sparsely used. Only hot rows are counted, because only hot rows are looked up here.
 * The revision cannot serve as an estimate, because a restore skips billions of revisions.
 */
function isSparse({ count, small }: CodeSpace, { state }: DrawContext): boolean {
  const hotRows = state.generations.reduce((sum, { rows }) => sum + rows, 0);
  return hotRows * sparseFactor < (small?.count ?? Number(count));
}

/** Returns the draws whose codes already have a live row or a tombstone. */
function takenOf(drawn: readonly Draw[], { reader, scope, state }: DrawContext): Draw[] {
  const tier = { reader, scope, generations: state.generations };
  const rows = hotGetMany(
    tier,
    namespaces.link,
    drawn.map(({ code }) => linkSuffix(code ?? '')),
  );
  return drawn.filter((_, i) => rows[i] !== undefined);
}
