// SPDX-License-Identifier: Apache-2.0
// Gives a gRPC call its request ID, and records the rejections that happen outside its handler.
import { Metadata } from '@grpc/grpc-js';
import type { ServiceError } from '@shortlink/common/errors.ts';
import { requestIdHeader, requestIdOf } from '../shared/request-log.ts';
import { actorOf } from './authorization.ts';
import { countResponse, memoryWaitsMs } from './call-context.ts';
import type { GrpcContext } from './call-context.ts';

const noMetadata = new Metadata();

export class CallTrace {
  metadata: Metadata = noMetadata;
  readonly #context: GrpcContext;
  readonly #path: string;
  readonly #startedMs: number;
  #id = '';

  constructor(context: GrpcContext, path: string) {
    this.#context = context;
    this.#path = path;
    this.#startedMs = context.clock.monotonicMs();
  }

  /** Known once the call has been authenticated. */
  get caller(): string {
    return actorOf(this).name;
  }

  getPath(): string {
    return this.#path;
  }

  /** Stores the ID in the request's metadata, where `countResponse` finds it. */
  start(metadata: Metadata): void {
    this.#id = requestIdOf(metadata.get(requestIdHeader)[0]);
    this.metadata = this.withId(metadata);
  }

  withId(metadata: Metadata = new Metadata()): Metadata {
    metadata.set(requestIdHeader, this.#id);
    return metadata;
  }

  addMemoryWait(ms: number): void {
    memoryWaitsMs.set(this.metadata, (memoryWaitsMs.get(this.metadata) ?? 0) + ms);
  }

  readonly onRejected = (error: ServiceError): void =>
    countResponse(this.#context, this, { startedMs: this.#startedMs, error, isOpenEnded: true });
}
