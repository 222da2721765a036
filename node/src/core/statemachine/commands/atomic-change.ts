// SPDX-License-Identifier: Apache-2.0
// Applies a transaction: atomic changes to a link, a key and streams that share one routing key. Each part is an
// ordinary command with its own preconditions. If any part is rejected, all of them are rolled back.
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import { equalBytes } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import { createLink } from '../../links/commands/create-link.ts';
import { deleteLink } from '../../links/commands/delete-link.ts';
import { updateLink } from '../../links/commands/update-link.ts';
import type { UpdateLink } from '../../links/commands/update-link.ts';
import type { CommandResult, SingleResult } from '../results/command-result.ts';
import { applyAtomically } from './base/apply-context.ts';
import type { ApplyContext } from './base/apply-context.ts';
import { combinedAddition } from './base/command-effects.ts';
import type { CommandSpec } from './base/command-spec.ts';
import { dedupProblem, readDedup, writeDedup } from './base/dedup.ts';
import type { Dedup } from './base/dedup.ts';
import { readNumbered, typeNumberOf, writeNumbered } from './base/numbered-command.ts';
import { kvDelete } from './kv/kv-delete.ts';
import { kvPut } from './kv/kv-put.ts';
import { appendStream } from './streams/append-stream.ts';
import { changeStream } from './streams/change-stream.ts';

const parts = { createLink, updateLink, deleteLink, kvPut, kvDelete, appendStream, changeStream };

/** A part's own `dedup` is unused, because the shard stores one result for the whole transaction. */
export type ChangePart = ReturnType<(typeof parts)[keyof typeof parts]['read']>;

const partSpecs: {
  readonly [Type in ChangePart['type']]: CommandSpec<Extract<ChangePart, { readonly type: Type }>>;
} = parts;

export interface AtomicChange {
  readonly type: 'atomicChange';
  readonly dedup: Dedup;
  /** Applied in order, so each part sees the effects of the earlier ones. */
  readonly parts: readonly ChangePart[];
}

export const atomicChange: CommandSpec<AtomicChange> = {
  number: 27,
  write(writer, command) {
    writeDedup(writer, command.dedup);
    writer.varint(command.parts.length);
    for (const part of command.parts) writeNumbered(writer, specOfPart(part), part);
  },
  read: (reader) => ({ type: 'atomicChange', dedup: readDedup(reader), parts: readParts(reader) }),
  problem: (command) => dedupProblem(command.dedup) ?? countProblem(command) ?? firstProblem(command, partProblem),
  expensiveProblem: (command) => firstProblem(command, (part) => specOfPart(part).expensiveProblem?.(part)),
  withHistory: (command, history) => ({
    ...command,
    parts: command.parts.map((part) => specOfPart(part).withHistory?.(part, history) ?? part),
  }),
  withDestinations: (command) => ({
    ...command,
    parts: command.parts.map((part) => specOfPart(part).withDestinations?.(part) ?? part),
  }),
  rows: (command) => command.parts.flatMap((part) => specOfPart(part).rows(part)),
  appends: (command) => command.parts.flatMap((part) => specOfPart(part).appends?.(part) ?? []),
  links: {
    changedRedirects: (command) =>
      command.parts.flatMap((part) => specOfPart(part).links?.changedRedirects(part) ?? []),
    existingLinks: (command) => command.parts.flatMap((part) => specOfPart(part).links?.existingLinks(part) ?? []),
    newOwners: (command) => command.parts.flatMap((part) => specOfPart(part).links?.newOwners(part) ?? []),
  },
  adds: (command) => combinedAddition(command.parts.map((part) => specOfPart(part).adds(part))),
  routingKeys: (command) => command.parts.flatMap((part) => specOfPart(part).routingKeys(part)),
  coldCheck: {
    hasGeneratedCode: () => false,
    withColdRows(command, coldRows, version) {
      const left = [...coldRows];
      const firstOfLink = command.parts.find((part) => 'code' in part);
      const firstOfDestinations = command.parts.find(changesDestinations);
      const checked = command.parts.map((part) => {
        const spec = specOfPart(part);
        const ofPart = left.splice(0, spec.rows(part).length);
        // Attach the cold rows only to the first part that uses the link, because applying that part brings the link
        // into the hot tier. Repeating the rows for later parts could exceed the entry size limit. Likewise, one
        // part carries the former destinations for all.
        if ('code' in part && part !== firstOfLink && part !== firstOfDestinations) return part;
        return spec.coldCheck?.withColdRows(part, ofPart, version) ?? part;
      });
      return { ...command, parts: checked };
    },
  },
  apply,
};

function specOfPart(part: ChangePart): CommandSpec<ChangePart> {
  return partSpecs[part.type];
}

function changesDestinations(part: ChangePart): part is UpdateLink {
  return part.type === 'updateLink' && part.destinations !== undefined;
}

function readParts(reader: ByteReader): ChangePart[] {
  const read: ChangePart[] = [];
  for (let left = reader.varint(); left > 0; left--) {
    const number = reader.uint8();
    const spec = Object.values(parts).find((one) => one.number === typeNumberOf(number));
    if (spec === undefined) throw new DecodeError(`command ${number} is not allowed in a transaction`);
    read.push(readNumbered<ChangePart>(reader, spec, number));
  }
  return read;
}

function countProblem({ parts: { length } }: AtomicChange): string | undefined {
  const max = limits.changeMaxParts;
  return length >= 1 && length <= max ? undefined : `a transaction must have 1 to ${max} parts, got ${length}`;
}

function firstProblem(
  command: AtomicChange,
  problemOf: (part: ChangePart, command: AtomicChange) => string | undefined,
): string | undefined {
  for (const [place, part] of command.parts.entries()) {
    const problem = problemOf(part, command);
    if (problem !== undefined) return `part ${place}: ${problem}`;
  }
  return undefined;
}

function partProblem(part: ChangePart, command: AtomicChange): string | undefined {
  // A generated code could belong to another shard.
  if (part.type === 'createLink' && (part.code === undefined || part.generated))
    return 'the link must have an explicit code';
  return (
    specOfPart(part).problem(part) ??
    (sharesShardWithFirst(part, command) ? undefined : 'it must have the same routing key as part 0')
  );
}

/**
 * Returns whether the part has the same routing key as the first part. Sharing a shard is not enough, because a valid
 * transaction could then become invalid after a split.
 */
export function sharesShardWithFirst(part: ChangePart, { parts: [first] }: Pick<AtomicChange, 'parts'>): boolean {
  const key = specOfPart(part).routingKeys(part)[0];
  const firstKey = first && specOfPart(first).routingKeys(first)[0];
  return key !== undefined && firstKey !== undefined && equalBytes(key, firstKey);
}

function apply(context: ApplyContext, command: AtomicChange): CommandResult {
  const results: SingleResult[] = [];
  let rejection: CommandResult | undefined;
  const destinations = command.parts.find(changesDestinations)?.destinations;
  applyAtomically(context, (together) => {
    for (const [part, given] of command.parts.entries()) {
      const single = changesDestinations(given) ? { ...given, destinations } : given;
      const result = specOfPart(single).apply(together, single) as SingleResult;
      if (!isDone(result)) {
        rejection = result.kind === 'lookAgain' ? result : { kind: 'atomicChangeRefused', part, reason: result };
        return false;
      }
      results.push(result);
    }
    return true;
  });
  return rejection ?? { kind: 'atomicChange', revision: context.state.revision, results };
}

/**
 * Returns whether a part succeeded or had nothing to do. A duplicate producer batch counts as a failure. A duplicate
 * means either that the batch was written earlier without the other parts, or that the whole transaction has already
 * been applied.
 */
function isDone(result: SingleResult): boolean {
  if (result.kind === 'stream') return result.verdict === 'done' || result.verdict === 'exists';
  return result.kind === 'link' || result.kind === 'deleted' || result.kind === 'kv';
}
