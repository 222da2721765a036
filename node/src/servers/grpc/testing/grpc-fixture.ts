// SPDX-License-Identifier: Apache-2.0
import { Client, credentials, Metadata } from '@grpc/grpc-js';
import type { ChannelCredentials, ClientDuplexStream, ServiceError as GrpcError } from '@grpc/grpc-js';
import { noMetrics } from '../../../telemetry/sink.ts';
import { adminToken, apiToken, fakeServices } from '../../testing/api-fixture.ts';
import { GrpcServer } from '../grpc-server.ts';
import type { GrpcServerOptions } from '../grpc-server.ts';

/**
 * A server on a free loopback port, together with a client. The server is backed by a fake cluster of two shards, whose
 * boundary is the key "i".
 */
export interface GrpcFixture extends Omit<ReturnType<typeof fakeServices>, 'clock'> {
  readonly server: GrpcServer;
  readonly client: Client;
  readonly port: number;
  readonly errors: unknown[];
  /** How far the server's clocks are ahead of the machine's clocks. */
  readonly clock: { aheadMs: number };
  close(): Promise<void>;
}

export interface FixtureOptions extends Partial<GrpcServerOptions> {
  readonly channel?: ChannelCredentials;
  readonly declared?: Parameters<typeof fakeServices>[2];
}

export async function startGrpc({ channel, declared, ...options }: FixtureOptions = {}): Promise<GrpcFixture> {
  const services = fakeServices(true, 0, declared);
  const errors: unknown[] = [];
  const clock = { aheadMs: 0 };
  const server = new GrpcServer({
    ...services,
    metrics: noMetrics,
    clock: { nowMs: () => Date.now() + clock.aheadMs, monotonicMs: () => performance.now() + clock.aheadMs },
    timeoutMs: 5000,
    isReady: () => true,
    onError: (error) => errors.push(error),
    ...options,
  });
  const { port } = await server.listen({ host: '127.0.0.1', port: 0 });
  const client = new Client(`127.0.0.1:${port}`, channel ?? credentials.createInsecure());
  const close = async (): Promise<void> => {
    client.close();
    await server.close();
  };
  return { ...services, server, client, port, errors, clock, close };
}

export function withToken(token: string): { readonly metadata: Metadata } {
  const metadata = new Metadata();
  metadata.set('authorization', `Bearer ${token}`);
  return { metadata };
}

export const asApp = withToken(apiToken);
export const asAdmin = withToken(adminToken);

/** The responses that a stream has delivered so far, and a promise for the end of the stream. */
export interface CollectedResponses<O> {
  readonly replies: O[];
  /** Resolves to undefined if the stream ends without an error. */
  readonly ended: Promise<GrpcError | undefined>;
}

export function collectResponses<I, O>(call: ClientDuplexStream<I, O>): CollectedResponses<O> {
  const replies: O[] = [];
  call.on('data', (reply: O) => replies.push(reply));
  const ended = new Promise<GrpcError | undefined>((resolve) => {
    call.on('end', () => resolve(undefined));
    call.on('error', (error) => resolve(error as GrpcError));
  });
  return { replies, ended };
}
