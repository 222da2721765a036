// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import { joinCode } from '@shortlink/common/domains.ts';
import { linkSuffix, namespaces } from '../rows/keys.ts';
import type { ShardScope } from '../rows/keys.ts';
import { hotGetMany } from '../state/generations.ts';
import type { ShardState } from '../state/shard-state.ts';
import type { StateReader } from '../state/state-reader.ts';
import { codeSpace, drawCode, inRange } from './code-space.ts';
import type { CodeRange, CodeSpace, RandomBytes } from './code-space.ts';

export interface DrawContext {
  readonly reader: StateReader;
  readonly scope: ShardScope;
  readonly state: Pick<ShardState, 'generations'>;
  readonly shardRange: CodeRange;
  /** Must be cryptographic, so that codes are hard to guess. */
  readonly random: RandomBytes;
}

/** A code that a proposal lacks. */
export interface Draw {
  readonly length: number;
  readonly domain?: string | undefined;
  code: string | undefined;
}

/** With three quarters of all codes taken, one of a million creates gives up after this many rounds. */
const maxRounds = 48;
/** When fewer than one code in this many is in use, repeating a few draws costs less than looking up every draw. */
const sparseFactor = 1024;

/**
 * Finds free codes for new links: gives each draw a code that is not in `used`, and adds the code to it. The code is
 * free in the applied state, for certain or with a probability of more than 99.9 %; apply checks it again anyway. A
 * draw stays without a code when the shard's range has no code of its length, or when every code that came up was
 * taken.
 */
export function drawCodes(draws: readonly Draw[], used: Set<string>, context: DrawContext): void {
  const spaces = new Map<number, CodeSpace>();
  let open = draws;
  for (let round = 0; open.length > 0 && round < maxRounds; round++) {
    const doubtful: Draw[] = [];
    const again: Draw[] = [];
    for (const draw of open) {
      const space = spaceOf(draw.length, spaces, context);
      if (space.count === 0n) continue;
      const code = joinCode(drawCode(space, context.random), draw.domain);
      draw.code = code;
      // The domain can move the last code of a shard into the next one.
      const isOutside = draw.domain !== undefined && !inRange(context.shardRange, utf8(code));
      if (isOutside || used.has(code)) again.push(draw);
      else if (!isSparse(space, context)) doubtful.push(draw);
      used.add(code);
    }
    if (doubtful.length > 0) again.push(...takenOf(doubtful, context));
    for (const draw of again) draw.code = undefined;
    open = again;
  }
}

function spaceOf(length: number, spaces: Map<number, CodeSpace>, { shardRange }: DrawContext): CodeSpace {
  const known = spaces.get(length);
  if (known !== undefined) return known;
  const space = codeSpace(shardRange, length);
  spaces.set(length, space);
  return space;
}

/** Only hot rows are looked up here. Revisions are no bound on their number, because a restore skips billions. */
function isSparse({ count, small }: CodeSpace, { state }: DrawContext): boolean {
  const hotRows = state.generations.reduce((sum, { rows }) => sum + rows, 0);
  return hotRows * sparseFactor < (small?.count ?? Number(count));
}

/** Returns the draws whose codes have a row, dead or alive. */
function takenOf(drawn: readonly Draw[], { reader, scope, state }: DrawContext): Draw[] {
  const tier = { reader, scope, generations: state.generations };
  const rows = hotGetMany(
    tier,
    namespaces.link,
    drawn.map(({ code }) => linkSuffix(code ?? '')),
  );
  return drawn.filter((_, i) => rows[i] !== undefined);
}
