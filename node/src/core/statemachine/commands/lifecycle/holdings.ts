// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import type { NodeId } from '@shortlink/common/ids.ts';
import { namesProblem, nodeField, textsField } from '../../../lifecycle/fields-codec.ts';
import { placementField } from '../../../lifecycle/types.ts';
import { missingHolders } from '../../../lifecycle/when-to-retire.ts';
import type { CommandResult } from '../../results/command-result.ts';
import { commandCodec } from '../../rows/fields.ts';
import type { ValueOf } from '../../rows/fields.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import { putChunk, readChunk } from './chunk-rows.ts';
import { applyGenerationEvent, readGenerationRecord } from './generation-steps.ts';
import { lifecycleCommand } from './lifecycle-command.ts';
import { holdOutputs, isOutput } from './merge-record.ts';

/**
 * Records which chunk copies a node holds, and decides which ones it may drop (HOLDINGS). One command reports many
 * copies.
 */
export interface Holdings extends ValueOf<typeof codec> {}
const codec = commandCodec('holdings', {
  node: nodeField,
  /** The objects for which the node has complete, verified copies. */
  holds: textsField,
  /** The copies that the node wants to drop. A drop is allowed if enough other holders in `placement` remain. */
  drops: textsField,
  placement: placementField,
});

export const holdings = lifecycleCommand<Holdings>({
  ...codec,
  number: 14,
  problem: (command) => codec.problem(command) ?? namesProblem([...command.holds, ...command.drops]),
  apply,
});

/**
 * Records the node as a holder of each object that the shard still references. The result's `kept` field lists the
 * copies that the node must not drop.
 */
function apply(context: ApplyContext, command: Holdings): CommandResult {
  const { node, placement } = command;
  for (const name of holdOutputs(context, command.holds, node)) holdObject(context, name, node);
  const kept = command.drops.filter((name) => !dropObject(context, name, command));
  assert(placement.nodes.length > 0, 'holdings without nodes');
  return { kind: 'holdings', kept };
}

function holdObject(context: ApplyContext, name: string, node: NodeId): void {
  const chunk = readChunk(context, name);
  if (chunk !== undefined) {
    if (!chunk.holders.includes(node)) putChunk(context, { ...chunk, holders: [...chunk.holders, node] });
    return;
  }
  for (const { id, state } of context.state.generations) {
    if (state !== 'exported' && state !== 'placed') continue;
    if (readGenerationRecord(context, id).object?.name === name)
      applyGenerationEvent(context, { type: 'holding', generation: id, object: name, node });
  }
}

/**
 * Returns whether the node may drop its copy of an object. A chunk's copy may be dropped if enough other holders
 * remain. Copies of exported generations and of merge outputs must stay, because RETIRE and REPLACE rely on those
 * copies.
 */
function dropObject(context: ApplyContext, name: string, { node, placement }: Holdings): boolean {
  const chunk = readChunk(context, name);
  if (chunk === undefined) return !isExported(context, name) && !isOutput(context, name);
  const holders = chunk.holders.filter((holder) => holder !== node);
  if (missingHolders(holders, placement) > 0) return false;
  if (holders.length < chunk.holders.length) putChunk(context, { ...chunk, holders });
  return true;
}

function isExported(context: ApplyContext, name: string): boolean {
  return context.state.generations.some(
    ({ id, state }) => state !== 'active' && readGenerationRecord(context, id).object?.name === name,
  );
}
