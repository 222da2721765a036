// SPDX-License-Identifier: Apache-2.0
// A minimal replica that acknowledges a put once both the leader and one follower have written it to disk. It measures
// the baseline cost of a replicated write with Node.js, grpc-js and RocksDB. It runs on one thread, without Raft,
// validation or a state machine.
//
// The arguments are the data directory, the listen address and, for the leader, the follower's address.
import { setImmediate as nextTurn } from 'node:timers/promises';
import { create, toBinary } from '@bufbuild/protobuf';
import { Client, credentials, Server, ServerCredentials } from '@grpc/grpc-js';
import type { ServerDuplexStream } from '@grpc/grpc-js';
import { concatBytes, utf8 } from '@shortlink/common/bytes.ts';
import { serviceClient, serviceDefinition } from '@shortlink/proto/grpc-service.ts';
import { KvService, MutateRequestSchema, MutateResponseSchema } from '@shortlink/proto/kv.ts';
import type { MutateRequest, MutateResponse } from '@shortlink/proto/kv.ts';
import { RocksKvEngine } from '../../../node/src/adapters/rocksdb/rocks-kv-engine.ts';

type Call = ServerDuplexStream<MutateRequest, MutateResponse>;

const [path = '', address = '', followerAddress] = process.argv.slice(2);
const store = await RocksKvEngine.open({ path });
const replicate = followerAddress === undefined ? undefined : connect(followerAddress);
const arrived: { readonly call: Call; readonly request: MutateRequest }[] = [];
let entries = 0;

/**
 * Returns a function that sends an entry to the follower. The function's promise resolves when the entry is on the
 * follower's disk.
 */
function connect(follower: string): (key: Uint8Array, value: Uint8Array) => Promise<void> {
  const stream = serviceClient(KvService, new Client(follower, credentials.createInsecure())).mutate();
  const waiting: (() => void)[] = [];
  stream.on('data', () => waiting.shift()?.());
  return async (key, value) =>
    new Promise((resolve) => {
      waiting.push(resolve);
      stream.write(create(MutateRequestSchema, { mutation: { case: 'put', value: { key, value } } }));
    });
}

/** Combines the puts that arrived in this event loop iteration into one entry. */
async function commit(): Promise<void> {
  await nextTurn();
  const puts = arrived.splice(0);
  const key = utf8(String(++entries).padStart(12, '0'));
  const value = concatBytes(...puts.map(({ request }) => toBinary(MutateRequestSchema, request)));
  const replicated = replicate?.(key, value);
  // Send the entry before the fsync, so that both disks write in parallel.
  if (replicated !== undefined) await nextTurn();
  const batch = store.batch();
  batch.put('raft', key, value);
  store.write(batch, { sync: true });
  await replicated;
  for (const { call, request } of puts)
    call.write(create(MutateResponseSchema, { requestId: request.requestId, outcome: { case: 'put', value: {} } }));
}

const server = new Server();
server.addService(serviceDefinition(KvService), {
  mutate: (call: Call): void => {
    call.on('data', (request: MutateRequest) => {
      if (arrived.push({ call, request }) === 1) void commit();
    });
  },
});
server.bindAsync(address, ServerCredentials.createInsecure(), (error) => {
  if (error !== null) throw error;
  console.log('ready');
});
