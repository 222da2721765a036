// SPDX-License-Identifier: Apache-2.0
import type { ChunkPage, ShardChunks } from '@shortlink/client/api.gen.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import { limits } from '@shortlink/common/limits.ts';
import { clientOf } from '../../client/api-client.ts';
import { apiOf, clientFlags } from '../../client/client-flags.ts';
import { describeWaits } from '../../client/generation-waits.ts';
import { readAllChunks } from '../../client/read-chunks.ts';
import { readCluster } from '../../client/read-cluster.ts';
import { cells } from '../../output/cells.ts';
import { printResult } from '../../output/print-result.ts';

export const chunkListCommand = command({
  path: ['chunk', 'list'],
  summary: 'List generations that are being uploaded, and chunks in the object store',
  args: [],
  flags: {
    shard: { kind: 'int', min: 1, max: 999_999_999, help: 'List this shard only.' },
    limit: {
      kind: 'int',
      default: 100,
      min: 0,
      max: limits.listMaxLinks,
      help: 'Maximum number of chunks; 0 lists only generations.',
    },
    cursor: { kind: 'string', help: 'Cursor returned by the previous page.' },
    all: { kind: 'bool', default: false, help: 'List all chunks, in pages of --limit.' },
    ...clientFlags,
  },
  run: async ({ flags, io }) => {
    const api = apiOf(flags);
    const { shard, limit, cursor, all } = flags;
    const client = clientOf(api);
    const query = { shard, limit, cursor };
    const page = all ? await readAllChunks(client, query) : await client.listChunks(query);
    const nodes = flags.output === 'json' ? [] : (await readCluster(api)).nodes;
    const names = new Map(nodes.map((node) => [node.id, node.name]));
    printResult(io, flags.output, page, () => pageText(page, names));
  },
});

type Names = ReadonlyMap<string, string>;

function pageText({ shards, cursor }: ChunkPage, names: Names): string {
  const more = cursor === null ? [] : [`more: --cursor ${cursor}`];
  return [generationTable(shards, names), ...chunkTables(shards, names), ...more].join('\n\n');
}

function generationTable(shards: readonly ShardChunks[], names: Names): string {
  const rows = shards.flatMap(({ shard, generations }) =>
    generations.map((one) => [
      ...cells(shard, one.id, one.state, one.rows, one.bytes, one.sealedAt, one.votes.length),
      ...cells(one.object?.name, one.object?.sizeBytes, namesOf(one.holders, names), describeWaits(one.waitsFor)),
    ]),
  );
  const head = ['shard', 'generation', 'state', 'rows', 'bytes', 'sealed', 'votes', 'object', 'size', 'holders'];
  return renderTable([...head, 'waits for'], rows);
}

function chunkTables(shards: readonly ShardChunks[], names: Names): readonly string[] {
  const totals = shards.map((one) =>
    cells(
      one.shard,
      one.chunkSetVersion,
      one.chunkCount,
      one.chunkRows,
      one.chunkBytes,
      one.garbageCount,
      one.oldestGarbageAt,
    ),
  );
  const head = ['shard', 'version', 'chunks', 'rows', 'bytes', 'garbage', 'oldest garbage'];
  const rows = shards.flatMap(({ shard, chunks }) =>
    chunks.map(({ object, firstGeneration: first, lastGeneration: last, level, holders }) =>
      cells(shard, object.name, `${first}–${last}`, level, object.rows, object.sizeBytes, namesOf(holders, names)),
    ),
  );
  const chunkHead = ['shard', 'chunk', 'generations', 'level', 'rows', 'bytes', 'holders'];
  return [renderTable(head, totals), ...(rows.length === 0 ? [] : [renderTable(chunkHead, rows)])];
}

function namesOf(nodeIds: readonly string[], names: Names): string {
  return nodeIds.map((id) => names.get(id) ?? id).join(', ');
}
