// SPDX-License-Identifier: Apache-2.0
// Appends a large message, whose parts are in a hidden stream: from then on readers see all of it, and before nothing.
import type { CommandResult } from '../../results/command-result.ts';
import { partsName } from '../../rows/message-parts.ts';
import { decodeMessages } from '../../rows/stream-batch.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import type { AppendStream } from './append-command.ts';
import { findHead, liveHead, putHead, streamResult } from './stream-state.ts';

/** Returns why the messages of an append do not fit to its field `parts`. @throws DecodeError */
export function partsProblem({ messages, parts }: AppendStream): string | undefined {
  const all = decodeMessages(messages);
  const large = all.flatMap((message) => message?.parts ?? []);
  const [only] = large;
  if (parts === undefined) return only === undefined ? undefined : 'a large message must reference its parts';
  const isThis = all.length === 1 && only?.id === parts.id && only.bytes === parts.bytes;
  return isThis ? undefined : 'a large message must be appended alone, with its parts';
}

/** Appends the message, and binds its parts to it: they stay for as long as the message does. */
export function applyLarge(
  context: ApplyContext,
  command: AppendStream,
  append: (context: ApplyContext, command: AppendStream) => CommandResult,
): CommandResult {
  const name = partsName(command.name, command.parts?.id ?? '');
  const found = findHead(context, name, command.coldParts);
  if (found === 'lookAgain') return { kind: 'lookAgain' };
  const holder = liveHead(context, found.value);
  if (holder === undefined || holder.partsOf !== undefined) return streamResult('partsGone', undefined);
  const result = append(context, command);
  if (result.kind !== 'stream' || result.verdict !== 'done') return result;
  const head = {
    ...holder,
    settings: { ...holder.settings, ttlSeconds: undefined },
    isClosed: true,
    partsOf: { stream: command.name, number: result.first },
  };
  putHead(context, name, { head, wasLiving: true }, context.state.revision);
  return result;
}
