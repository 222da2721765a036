// SPDX-License-Identifier: Apache-2.0
// Follows links and keys over gRPC, and goes on at another node when one fails (`shortlink watch`).
import { create } from '@bufbuild/protobuf';
import type { Metadata } from '@grpc/grpc-js';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import type { Error as ErrorMessage } from '@shortlink/proto/types.ts';
import { AddWatchSchema, WatchRequestSchema, WatchService } from '@shortlink/proto/watch.ts';
import type { AddWatch, WatchResponse } from '@shortlink/proto/watch.ts';
import { followWithFailover } from './follow-with-failover.ts';
import type { Following } from './follow-with-failover.ts';
import { grpcFailure, newGrpcClient } from './grpc-access.ts';
import { exitOfEndless } from './grpc-call.ts';

type WatchEvent = WatchResponse['event'];

export interface Watching extends Following {
  readonly metadata: Metadata;
  /** What is followed. */
  readonly watched: Pick<AddWatch, 'codes' | 'keys' | 'prefixes' | 'creators' | 'streams'>;
  /** The token to begin with; empty: from the beginning. */
  readonly from: string;
  /** No more is taken from the node until this resolves. */
  readonly onEvent: (event: WatchEvent) => Promise<void>;
}

/** No token, so that a watch begins with a reset: for a client that was told a part of what it watches. */
const nowhere = 'none';
/** A node that says nothing to a new watch for this long may hang. */
const firstEventMs = 5000;
/** Marks come every 5 s, and a node that cannot confirm the state says so after 15 s. */
const silenceMs = 20_000;

/** Tells all events until the signal comes. @throws CliError for a mistake in what is asked, or a token without permission */
export async function followChanges(watching: Watching): Promise<void> {
  const { onEvent } = watching;
  let token = watching.from;
  await followWithFailover(watching, async (address, onSign) =>
    followAt(address, watching, token, async (event) => {
      onSign();
      token = placeAfter(event, token);
      await onEvent(event);
    }),
  );
}

/** Returns the token with which a watch goes on after an event. */
function placeAfter({ case: type, value }: WatchEvent, token: string): string {
  if (type === 'reset') return nowhere;
  return type === 'mark' || type === 'changes' ? value.token || token || nowhere : token;
}

/** Tells the events of one node until that fails. @throws CliError always, unless the signal came */
async function followAt(
  address: string,
  { metadata, watched, signal }: Watching,
  token: string,
  onEvent: Watching['onEvent'],
): Promise<void> {
  const client = newGrpcClient(address);
  const call = serviceClient(WatchService, client).watch({ metadata });
  const end = (): void => call.cancel();
  let isSilent = false;
  const waitFor = (ms: number): NodeJS.Timeout =>
    setTimeout(() => {
      isSilent = true;
      end();
    }, ms);
  let silence = waitFor(firstEventMs);
  signal.addEventListener('abort', end);
  // The status of a cancelled call comes after the loop.
  call.on('error', () => undefined);
  try {
    const value = create(AddWatchSchema, { ...watched, token });
    call.write(create(WatchRequestSchema, { watchId: 1n, request: { case: 'add', value } }));
    for await (const response of call) {
      clearTimeout(silence);
      // grpc-js types the items of a stream as `any`.
      const { event } = response as WatchResponse;
      if (event.case === 'error') throw refusal(event.value);
      // No timer runs meanwhile: a slow reader of the output is no silent node.
      await onEvent(event);
      if (signal.aborted) return;
      silence = waitFor(silenceMs);
    }
    throw new CliError('unavailable', 'the node ended the watch');
  } catch (error) {
    if (error instanceof CliError) throw new CliError(error.exit, `${address}: ${error.message}`);
    const { code, reason } = grpcFailure(error);
    throw new CliError(exitOfEndless(code), `${address}: ${isSilent ? 'no answer' : reason}`);
  } finally {
    clearTimeout(silence);
    signal.removeEventListener('abort', end);
    end();
    client.close();
  }
}

function refusal({ kind, message, retryable }: ErrorMessage): CliError {
  const exit = kind === 'invalid' || kind === 'tooLarge' ? 'usage' : 'failed';
  return new CliError(retryable ? 'unavailable' : exit, message);
}
