// SPDX-License-Identifier: Apache-2.0
// Lets mutants read and change the commands in a client's request.
import { metaShardId } from '@shortlink/common/ids.ts';
import { decodeCommand, encodeCommand } from '../../src/core/statemachine/command-codec.ts';
import type { Command } from '../../src/core/statemachine/commands/table.ts';
import type { ClientRequest } from '../../src/engine/contract/engine-api.ts';
import { decodeList, encodeList } from '../../src/engine/wire/shard-payload.ts';

/** Returns the commands of a request; reads and requests to the meta group have none. */
export function commandsOf({ kind, shard, payload }: ClientRequest): readonly Command[] {
  return kind === 'write' && shard !== metaShardId ? decodeList(payload, decodeCommand) : [];
}

/** Returns a copy of the request that contains `commands` instead of the original commands. */
export function withCommands(request: ClientRequest, commands: readonly Command[]): ClientRequest {
  return { ...request, payload: encodeList(commands, encodeCommand) };
}
