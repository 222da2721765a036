// SPDX-License-Identifier: Apache-2.0
import { create } from '@bufbuild/protobuf';
import { ChannelCredentials, Client } from '@grpc/grpc-js';
import { utf8 } from '@shortlink/common/bytes.ts';
import { ChangeRequestSchema, ChangeService } from '@shortlink/proto/changes.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import type { TestNode } from '../../../e2e/harness/test-node.ts';

/** The number of streams that each request creates. Their names have the same routing key. */
const streamsPerRequest = 100;
const concurrency = 16;
const message = { headers: [], value: utf8('a message in a stream that has long been idle.') };

/** Creates streams with one message each, as fast as the node accepts them. */
export async function seedStreams(node: TestNode, count: number, onProgress: (streams: number) => void): Promise<void> {
  const client = new Client(node.grpc, ChannelCredentials.createInsecure());
  const changes = serviceClient(ChangeService, client);
  let next = 0;
  const worker = async (): Promise<void> => {
    while (next < count) {
      const first = next;
      next += streamsPerRequest;
      const request = create(ChangeRequestSchema, {
        parts: Array.from({ length: Math.min(streamsPerRequest, count - first) }, (_, i) => {
          const stream = `idle.{${first / streamsPerRequest}}.${i}`;
          return { part: { case: 'appendStream' as const, value: { stream, messages: [message], create: {} } } };
        }),
      });
      await changes.change(request);
      onProgress(first);
    }
  };
  try {
    await Promise.all(Array.from({ length: concurrency }, worker));
  } finally {
    client.close();
  }
}
