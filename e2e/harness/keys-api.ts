// SPDX-License-Identifier: Apache-2.0
import { create } from '@bufbuild/protobuf';
import { Client, credentials } from '@grpc/grpc-js';
import { utf8 } from '@shortlink/common/bytes.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import type { ServiceClient } from '@shortlink/proto/grpc-service.ts';
import { DeleteRequestSchema, GetRequestSchema, KvService, PutRequestSchema } from '@shortlink/proto/kv.ts';
import type { KvInput, KvOutput } from '../checkers/models/kv.ts';

const callTimeoutMs = 10_000;

/** The operations of the key-value model that the gRPC service supports. The service has no append operation. */
export type KeyInput = Extract<KvInput, { readonly f: 'get' | 'put' | 'delete' }>;

/** Reads and writes keys through one node, over gRPC. */
export class KeysApi implements Disposable {
  readonly #client: Client;
  readonly #keys: ServiceClient<typeof KvService>;

  /** `address` is host:port. */
  constructor(address: string) {
    this.#client = new Client(address, credentials.createInsecure(), {
      'grpc.enable_http_proxy': 0,
      // Reconnect quickly after a node restarts.
      'grpc.max_reconnect_backoff_ms': 1000,
    });
    this.#keys = serviceClient(KvService, this.#client);
  }

  /** Runs one operation. Returns 'unknown' if it may or may not have taken effect. */
  async call(input: KeyInput, idempotencyKey: string): Promise<KvOutput | 'unknown'> {
    try {
      return await this.#execute(input, idempotencyKey);
    } catch {
      return 'unknown';
    }
  }

  [Symbol.dispose](): void {
    this.#client.close();
  }

  async #execute(input: KeyInput, idempotencyKey: string): Promise<KvOutput> {
    const options = { deadline: Date.now() + callTimeoutMs };
    const key = utf8(input.key);
    switch (input.f) {
      case 'get': {
        const { row } = await this.#keys.get(create(GetRequestSchema, { key }), options);
        return row === undefined ? { result: 'absent' } : { result: 'ok', value: Buffer.from(row.value).toString() };
      }
      case 'put':
        await this.#keys.put(create(PutRequestSchema, { key, value: utf8(input.value), idempotencyKey }), options);
        return { result: 'ok' };
      case 'delete': {
        const { existed } = await this.#keys.delete(create(DeleteRequestSchema, { key, idempotencyKey }), options);
        return { result: existed ? 'ok' : 'absent' };
      }
    }
  }
}
