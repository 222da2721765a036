// SPDX-License-Identifier: Apache-2.0
// Handles the gRPC Watch call (watch.v1), which multiplexes many watches on one stream.
import { create } from '@bufbuild/protobuf';
import type { ServerDuplexStream } from '@grpc/grpc-js';
import { errorKinds, ServiceError } from '@shortlink/common/errors.ts';
import { WatchRequestSchema, WatchResponseSchema } from '@shortlink/proto/watch.ts';
import type { AddWatch, WatchResponse, WatchService as WatchContract } from '@shortlink/proto/watch.ts';
import { callWithin } from '../../ports/deadline.ts';
import { checkInterest } from '../../services/data/watch/interest.ts';
import { stuckAfterMs } from '../../services/data/watch/watch.ts';
import type { Watch } from '../../services/data/watch/watch.ts';
import type { WatchService } from '../../services/data/watch/watches.ts';
import { isListedName } from '../../services/people/owners.ts';
import type { Owners } from '../../services/people/owners.ts';
import { errorOfRejection, recheckMs } from '../auth/authenticator.ts';
import type { Credentials } from '../auth/credentials.ts';
import { actorOf, credentialsOfCall } from './authorization.ts';
import { countResponse, publicError } from './call-context.ts';
import type { GrpcContext, OpenStream } from './call-context.ts';
import { errorMessage, statusOf } from './grpc-errors.ts';
import { permissionsForWatch } from './method-permissions.ts';
import { decodeMessage, encodeMessage } from './raw-service.ts';
import type { RawHandlers } from './raw-service.ts';
import { TaskQueue } from './task-queue.ts';
import { missingField } from './values.ts';
import { eventMessages, interestOf } from './watch-message.ts';
import { releaseMessage } from './within-memory.ts';

/** The label of all metrics in this file. */
const transport = 'grpc';

export function watchHandlers(
  context: GrpcContext,
  watches: WatchService,
  owners: Owners,
): RawHandlers<typeof WatchContract> {
  return { watch: (call) => void context.openStreams.add(new WatchStream(context, call, watches, owners)) };
}

interface OpenWatch {
  readonly watch: Watch;
  /** The total size of the watched codes and keys. */
  readonly bytes: number;
  /** Kept so that permissions can be re-checked while the watch runs. */
  readonly request: AddWatch;
  /** The warnings that have not been sent yet. */
  readonly warnings: string[];
}

class WatchStream implements OpenStream {
  readonly #context: GrpcContext;
  readonly #call: ServerDuplexStream<Buffer, Buffer>;
  readonly #watches: WatchService;
  readonly #owners: Owners;
  readonly #open = new Map<bigint, OpenWatch>();
  readonly #tasks: TaskQueue;
  readonly #credentials: Credentials;
  readonly #recheckTimer: NodeJS.Timeout;
  #watchedBytes = 0;
  /**
   * `#unsent` is the number of messages that HTTP/2 has not accepted yet. `#stuckMs` is how long sending has been
   * stalled.
   */
  #unsent = 0;
  #stuckMs = 0;
  #hasAllRequests = false;
  #isResolving = false;
  #isClosed = false;

  constructor(context: GrpcContext, call: ServerDuplexStream<Buffer, Buffer>, watches: WatchService, owners: Owners) {
    this.#context = context;
    this.#call = call;
    this.#watches = watches;
    this.#owners = owners;
    this.#tasks = new TaskQueue(context.limits.watchEventsMaxBytes);
    this.#credentials = credentialsOfCall(call.metadata, call);
    this.#recheckTimer = setInterval(() => {
      this.#abortIfStuck();
      this.#closeForbidden();
    }, recheckMs).unref();
    call.on('data', (bytes: Buffer) => {
      void this.#receive(bytes);
      releaseMessage(bytes);
    });
    call.on('end', () => {
      this.#hasAllRequests = true;
      this.#endWhenDone();
    });
    call.on('cancelled', () => this.#close());
  }

  drain(): void {
    this.#abort('the node is shutting down');
  }

  async #receive(bytes: Buffer): Promise<void> {
    if (this.#isClosed) return;
    const startedMs = this.#context.clock.monotonicMs();
    let watchId: bigint | undefined;
    let failure: ServiceError | undefined;
    try {
      const message = decodeMessage(WatchRequestSchema, bytes);
      ({ watchId } = message);
      const { request } = message;
      if (request.case === 'add' && request.value.creators.some((id) => isListedName(id, actorOf(this.#call).viewer)))
        await this.#addResolved(watchId, request.value, bytes.length);
      else if (request.case === 'add') this.#add(watchId, request.value, bytes.length);
      else if (request.case === 'remove') this.#remove(watchId);
      else throw missingField('request');
    } catch (error) {
      if (this.#isClosed) return;
      failure = publicError(this.#context, error);
      if (watchId === undefined || failure.kind === 'unauthenticated') this.#end(failure);
      else void this.#failWatch(watchId, failure);
    }
    countResponse(this.#context, this.#call, { startedMs, error: failure });
    this.#endWhenDone();
  }

  /** Further requests wait for the lookup, so that they stay in order. @throws ServiceError */
  async #addResolved(watchId: bigint, request: AddWatch, bytes: number): Promise<void> {
    checkInterest(interestOf(request));
    const options = { ...callWithin(this.#context.clock, this.#context.timeoutMs), actor: actorOf(this.#call) };
    this.#isResolving = true;
    this.#call.pause();
    try {
      const { creatorIds, warnings } = await this.#owners.resolveNames(request.creators, 'filter', options);
      if (!this.#isClosed) this.#add(watchId, { ...request, creators: creatorIds }, bytes, [...warnings]);
    } finally {
      this.#isResolving = false;
      this.#call.resume();
    }
  }

  /** @throws ServiceError */
  #add(watchId: bigint, request: AddWatch, bytes: number, warnings: string[] = []): void {
    const { watchesPerStreamMax, watchedMaxBytes, maxWatches } = this.#context.limits;
    const rejection = this.#isLimited() ? this.#rejectionOf(request) : undefined;
    if (rejection !== undefined) throw rejection;
    if (this.#open.has(watchId)) {
      // Close the existing watch with this ID too, because the client could not tell the events of the two watches
      // apart.
      this.#remove(watchId);
      throw new ServiceError('conflict', `duplicate watch ID ${watchId}; both watches were closed`, {
        field: 'watch_id',
      });
    }
    if (this.#open.size >= watchesPerStreamMax)
      throw new ServiceError('tooLarge', `a call can have at most ${watchesPerStreamMax} watches; open another call`);
    if (this.#watchedBytes + bytes > watchedMaxBytes)
      throw new ServiceError(
        'tooLarge',
        'the codes and keys watched by one call must total at most 4 MiB; open another call',
      );
    if (this.#watches.count >= maxWatches) {
      this.#context.metrics.add('shortlink_node_watches_dropped_total', 1, { transport, result: 'tooMany' });
      throw new ServiceError('overloaded', 'this node has too many watches');
    }
    const watch = this.#watches.open(interestOf(request), request.token === '' ? undefined : request.token);
    this.#open.set(watchId, { watch, bytes, request, warnings });
    this.#watchedBytes += bytes;
    this.#reportCount();
    void this.#follow(watchId, watch);
  }

  /** Returns true if the client lacks the `api` scope, in which case each watch needs a grant. */
  #isLimited(): boolean {
    return this.#context.authenticator.authenticate(this.#credentials, 'api').kind !== 'granted';
  }

  /**
   * Authorizes the watch and returns the error, if any. The token may have expired or been revoked since the last
   * check.
   */
  #rejectionOf(request: AddWatch): ServiceError | undefined {
    const result = this.#context.authenticator.authorize(this.#credentials, permissionsForWatch(request));
    return result.kind === 'granted' ? undefined : errorOfRejection(result);
  }

  /** Closes the watches whose permissions were revoked. The others continue. */
  #closeForbidden(): void {
    if (!this.#isLimited()) return;
    for (const [watchId, { request }] of [...this.#open]) {
      const rejection = this.#rejectionOf(request);
      if (rejection?.kind === 'unauthenticated') return this.#end(rejection);
      if (rejection !== undefined) void this.#failWatch(watchId, rejection);
    }
  }

  #abortIfStuck(): void {
    if (this.#unsent > 0) this.#stuckMs += recheckMs;
    if (this.#stuckMs < stuckAfterMs) return;
    this.#context.metrics.add('shortlink_node_watches_dropped_total', this.#open.size, { transport, result: 'stuck' });
    this.#context.onDropped?.('timeout');
    this.#abort('the client has not read any data for ten minutes');
  }

  #remove(watchId: bigint): void {
    const open = this.#open.get(watchId);
    if (open === undefined) return;
    this.#open.delete(watchId);
    this.#watchedBytes -= open.bytes;
    open.watch.close();
    this.#reportCount();
    this.#endWhenDone();
  }

  #reportCount(): void {
    this.#context.metrics.set('shortlink_node_watches', this.#watches.count, { transport });
  }

  /**
   * Sends a watch's events until it closes. It waits for changes outside the task queue, so that an idle watch does not
   * block the others.
   */
  async #follow(watchId: bigint, watch: Watch): Promise<void> {
    const isOpen = (): boolean => this.#open.get(watchId)?.watch === watch;
    try {
      while (isOpen()) {
        await watch.ready();
        await this.#tasks.run(async () => {
          const event = await watch.step();
          let bytes = 0;
          if (event === undefined) return bytes;
          for (const message of eventMessages(event)) if (isOpen()) bytes += await this.#send(watchId, message);
          this.#context.metrics.add('shortlink_node_watch_events_total', 1, { transport, event: event.type });
          return bytes;
        });
      }
    } catch (error) {
      if (!isOpen()) return;
      const failure = publicError(this.#context, error);
      await this.#failWatch(watchId, errorKinds[failure.kind].retryable ? unconfirmed(failure) : failure);
    }
  }

  /** Fails a watch. Further requests are read only after the error has been sent. */
  async #failWatch(watchId: bigint, error: ServiceError): Promise<void> {
    this.#call.pause();
    const sent = this.#send(watchId, { case: 'error', value: errorMessage(error) });
    this.#remove(watchId);
    await sent;
    if (!this.#isResolving) this.#call.resume();
  }

  /** Sends an event, and resolves with the size of the message once HTTP/2 has accepted the message. */
  async #send(watchId: bigint, event: WatchResponse['event']): Promise<number> {
    const warnings = this.#open.get(watchId)?.warnings.splice(0) ?? [];
    const bytes = encodeMessage(WatchResponseSchema, create(WatchResponseSchema, { watchId, event, warnings }));
    this.#unsent++;
    await new Promise<void>((resolve) => this.#call.write(bytes, () => resolve()));
    this.#unsent--;
    this.#stuckMs = 0;
    return bytes.length;
  }

  /** Completes the call once the client has half-closed it and no watches remain. */
  #endWhenDone(): void {
    if (!this.#hasAllRequests || this.#open.size > 0 || this.#isResolving || this.#isClosed) return;
    this.#close();
    this.#call.end();
  }

  #abort(reason: string): void {
    this.#end(new ServiceError('unavailable', `${reason}; resume the watches on another node with their last tokens`));
  }

  #end(error: ServiceError): void {
    if (this.#isClosed) return;
    this.#close();
    this.#call.emit('error', statusOf(error));
  }

  #close(): void {
    this.#isClosed = true;
    clearInterval(this.#recheckTimer);
    for (const { watch } of this.#open.values()) watch.close();
    this.#open.clear();
    this.#reportCount();
    this.#context.openStreams.delete(this);
  }
}

function unconfirmed({ message }: ServiceError): ServiceError {
  return new ServiceError(
    'unavailable',
    `this node cannot confirm that it is up to date: ${message}; resume the watch on another node with its last token`,
  );
}
