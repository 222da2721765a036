// SPDX-License-Identifier: Apache-2.0
// Carries the requests between cache threads over a node channel.
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { CacheCodec, CachePeers, CacheRequest, CacheResponse } from '../../../ports/cache-peers.ts';
import type { NodeChannel } from '../../../ports/node-channel.ts';

export function channelCachePeers(channel: NodeChannel, codec: CacheCodec): CachePeers {
  return {
    call: async (node, request, timeoutMs) => {
      try {
        return codec.decodeResponse(await channel.request(node, codec.encodeRequest(request), timeoutMs));
      } catch (error) {
        if (error instanceof ServiceError && error.kind !== 'timeout')
          return { type: 'rejected', reason: error.message };
        if (error instanceof ServiceError || error instanceof DecodeError) return { type: 'unknown' };
        throw error;
      }
    },
  };
}

/** Handles cache requests from other nodes. This also starts the channel. */
export function serveCachePeers(
  channel: NodeChannel,
  codec: CacheCodec,
  handle: (request: CacheRequest) => Promise<CacheResponse>,
): void {
  const respondTo = async (payload: Uint8Array): Promise<CacheResponse> => {
    try {
      return await handle(codec.decodeRequest(payload));
    } catch (error) {
      if (error instanceof DecodeError) return { type: 'rejected', reason: error.message };
      throw error;
    }
  };
  channel.listen({
    onUp() {},
    onDown() {},
    onDrain() {},
    onMessage() {},
    onRequest: (_from, payload, respond) => void respondTo(payload).then((one) => respond(codec.encodeResponse(one))),
  });
}
