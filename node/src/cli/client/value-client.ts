// SPDX-License-Identifier: Apache-2.0
// Uploads and downloads a message in pieces, without holding it in memory.
import { once } from 'node:events';
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { create } from '@bufbuild/protobuf';
import type { Client, ClientWritableStream, Metadata } from '@grpc/grpc-js';
import { CliError, systemFailure } from '@shortlink/common/cli/exit-codes.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import { AppendLargeRequestSchema, ReadValueRequestSchema, StreamService } from '@shortlink/proto/streams.ts';
import type {
  AppendLargeRequest,
  AppendRequest,
  AppendLargeResponse,
  ReadValueResponse,
} from '@shortlink/proto/streams.ts';
import { ackOf, apiOf } from './client-flags.ts';
import { grpcAddresses, grpcFailure, metadataOf, newGrpcClient } from './grpc-access.ts';
import type { GrpcFlags } from './grpc-access.ts';
import { ackInterceptor } from './grpc-ack.ts';
import { exitOfFailure } from './grpc-call.ts';
import { tlsContextOf, tlsHint } from './grpc-tls.ts';

/** Transfers have no deadline, so keepalive pings detect a hung node. */
const pings = { 'grpc.keepalive_time_ms': 10_000, 'grpc.keepalive_timeout_ms': 5000 };

const pieceBytes = 256 * 1024;

/** Appends a file atomically as one message. `-` means standard input. @throws CliError */
export async function appendFile(flags: GrpcFlags, request: AppendRequest, path: string): Promise<AppendLargeResponse> {
  // Ignore errors from `stat`. They are reported later, when the file is read.
  const stats = path === '-' ? undefined : await stat(path, { bigint: true }).catch(() => undefined);
  const expectedSize = stats?.isFile() === true ? stats.size : 0n;
  return withNode(flags, async (client, metadata) => {
    const { call, response } = serviceClient(StreamService, client).appendLarge({
      metadata,
      interceptors: [ackInterceptor(ackOf(flags))],
    });
    const file = path === '-' ? process.stdin : createReadStream(path, { highWaterMark: pieceBytes });
    let isAnswered = false;
    const stop = (): void => {
      isAnswered = true;
      file.destroy();
    };
    const answered = response.then(stop, stop);
    try {
      await sendPieces(call, request, { file, expectedSize, answered });
    } catch (error) {
      // If the node has already responded, it rejected the upload, and the read failed only because `stop` closed the
      // file. In that case, report the node's error instead of the read error.
      if (!isAnswered) {
        call.cancel();
        const reason = systemFailure(error);
        if (reason === undefined) throw error;
        const name = path === '-' ? 'the standard input' : path;
        throw new CliError('failed', `${name} cannot be read: ${reason}`, { cause: error });
      }
    }
    return response;
  });
}

interface Sending {
  readonly file: AsyncIterable<unknown>;
  /** 0 if unknown. */
  readonly expectedSize: bigint;
  /** Resolves when the node has responded. */
  readonly answered: Promise<void>;
}

async function sendPieces(
  call: ClientWritableStream<AppendLargeRequest>,
  request: AppendRequest,
  { file, expectedSize, answered }: Sending,
): Promise<void> {
  const send = async (part: AppendLargeRequest['part']): Promise<void> => {
    if (!call.write(create(AppendLargeRequestSchema, { part }))) await Promise.race([once(call, 'drain'), answered]);
  };
  let length = 0;
  call.write(create(AppendLargeRequestSchema, { part: { case: 'append', value: request }, expectedSize }));
  for await (const piece of file) {
    length += (piece as Uint8Array).length;
    await send({ case: 'piece', value: piece as Uint8Array });
  }
  await send({ case: 'size', value: BigInt(length) });
  call.end();
}

/** Delivers a message piece by piece, until `onPiece` returns false. @throws CliError */
export async function readPieces(
  flags: GrpcFlags,
  { stream, number }: { readonly stream: string; readonly number: bigint },
  onPiece: (piece: Uint8Array) => Promise<boolean>,
): Promise<void> {
  await withNode(flags, async (client, metadata) => {
    const call = serviceClient(StreamService, client).readValue(create(ReadValueRequestSchema, { stream, number }), {
      metadata,
    });
    // grpc-js types the items of a stream as `any`.
    for await (const response of call) {
      if (await onPiece((response as ReadValueResponse).piece)) continue;
      call.on('error', () => undefined).cancel();
      return;
    }
  });
}

/**
 * Calls `run` on the first reachable node. There is no failover once `run` has started, because data may already have
 * been transferred.
 */
async function withNode<T>(flags: GrpcFlags, run: (client: Client, metadata: Metadata) => Promise<T>): Promise<T> {
  const metadata = metadataOf(flags);
  const tls = tlsContextOf(flags);
  const addresses = await grpcAddresses(flags.grpc, apiOf(flags));
  const deadline = Date.now() + flags.timeout;
  for (const [i, address] of addresses.entries()) {
    const client = newGrpcClient(address, tls, pings);
    try {
      const turnMs = (deadline - Date.now()) / (addresses.length - i);
      if (!(await isReady(client, Date.now() + turnMs))) continue;
      return await run(client, metadata);
    } catch (error) {
      const failure = grpcFailure(error);
      throw new CliError(exitOfFailure(failure), `${address}: ${failure.reason}`, { cause: error });
    } finally {
      client.close();
    }
  }
  throw new CliError(
    'unavailable',
    `no node can be reached at ${addresses.join(', ')}; if the nodes are running, ${tlsHint}`,
  );
}

async function isReady(client: Client, deadline: number): Promise<boolean> {
  return new Promise((resolve) => client.waitForReady(deadline, (error) => resolve(error === undefined)));
}
