// SPDX-License-Identifier: Apache-2.0
// Serves the requests of one connection to the redirect port, and closes it if the client is idle or too slow.
import type { Socket } from 'node:net';
import type { BufferBudget } from '@shortlink/common/throttling/buffer-budget.ts';
import type { OnDropped } from '../../telemetry/overload-metrics.ts';
import { firstRequestGraceMs } from '../shared/late-clients.ts';
import type { DomainTable } from './domain-table.ts';
import { RequestReader } from './request-reader.ts';
import { respond } from './responder.ts';
import type { Client, ResponderContext, Slot } from './responder.ts';
import type { PageStatus } from './responses.ts';
import { textOf } from './visit-queue.ts';
import type { RequestHead } from './visit-queue.ts';

export interface ConnectionLimits {
  /** The maximum pending requests per connection. At this limit, the server stops reading. */
  readonly maxPipelined: number;
  readonly headTimeoutMs: number;
  readonly idleTimeoutMs: number;
  /** How long a client may take to accept written data. */
  readonly writeTimeoutMs: number;
}

export interface ConnectionContext extends ResponderContext {
  readonly domains?: DomainTable | undefined;
  readonly limits: ConnectionLimits;
  readonly monotonicMs: () => number;
  readonly isDraining: () => boolean;
  readonly onDropped?: OnDropped | undefined;
  readonly inputBudget?: BufferBudget | undefined;
  /** Called when the connection has responses to flush at the end of this event loop iteration. */
  readonly dirty: (connection: Connection) => void;
}

/** A lookup in the link cache is faster than this, and one in a chunk is slower. */
const slowLookupMs = 0.015;
/** The objects of a pending request, and its form. */
const overheadBytes = 2048;
const noHead: RequestHead = { bytes: Buffer.alloc(0), start: 0, end: 0 };

/**
 * One client connection. It responds in request order, and sends all responses that become ready in one event loop
 * iteration with a single write.
 */
export class Connection {
  readonly #socket: Socket;
  readonly #context: ConnectionContext;
  readonly #client: Client;
  readonly #reader = new RequestReader();
  #slots: Slot[] = [];
  #closing = false;
  #ended = false;
  #reading = true;
  #blocked = false;
  #isDirty = false;
  #hasResponded = false;
  /**
   * The time at which the connection entered its current state: idle, reading a request head, or blocked on the client.
   */
  #sinceMs: number;

  constructor(socket: Socket, context: ConnectionContext) {
    this.#socket = socket;
    this.#context = context;
    this.#client = { socket, context, send: (slot, response) => this.#send(slot, response) };
    this.#sinceMs = context.monotonicMs();
    socket.on('data', (chunk) => {
      if (this.#closing) return;
      const wasInHead = this.#reader.isInHead;
      this.#reader.push(chunk);
      const startMs = context.monotonicMs();
      const wasDirty = this.#isDirty;
      this.#isDirty = true;
      this.#read(wasInHead);
      if (!wasDirty) this.#flushAfter(this.#sinceMs - startMs);
      context.inputBudget?.charge(this.bufferedBytes);
    });
    // A client that has half-closed the connection still gets all responses, including those to requests not yet
    // parsed.
    socket.on('end', () => {
      this.#ended = true;
      if (this.#reading) this.#close();
    });
    socket.on('error', () => socket.destroy());
  }

  /** The memory of incomplete requests, pending requests and unsent responses. */
  get bufferedBytes(): number {
    if (this.#socket.destroyed) return 0;
    const { readableLength, writableLength } = this.#socket;
    return readableLength + this.#reader.bytes.length + memoryOf(this.#slots) + writableLength;
  }

  /** Closes the connection if its current state has timed out. */
  sweep(nowMs: number): void {
    const { headTimeoutMs, idleTimeoutMs, writeTimeoutMs } = this.#context.limits;
    const elapsedMs = nowMs - this.#sinceMs;
    if (this.#blocked || this.#closing) {
      if (elapsedMs >= writeTimeoutMs && (this.#blocked || this.#slots.length === 0)) {
        this.#socket.destroy();
        this.#context.onDropped?.('timeout');
      }
      return;
    }
    if (this.#slots.length > 0) return;
    const isDrained = this.#context.isDraining() && (this.#hasResponded || elapsedMs >= firstRequestGraceMs);
    if (this.#reader.isInHead) {
      if (elapsedMs >= headTimeoutMs) this.#reject(408);
    } else if (elapsedMs >= idleTimeoutMs || isDrained) {
      this.#close();
    }
  }

  destroy(): void {
    this.#closing = true;
    this.#reader.drop();
    abandon(this.#slots);
    this.#slots = [];
    this.#socket.destroy();
  }

  /** Writes the ready responses, up to the first request that is still pending. */
  flush(): void {
    this.#isDirty = false;
    if (this.#socket.destroyed) return;
    const slots = this.#slots;
    let out = '';
    let ready = 0;
    while (ready < slots.length) {
      const response = slots[ready]?.response;
      if (response === undefined) break;
      out += response;
      ready++;
    }
    if (ready === slots.length) this.#slots = [];
    else slots.splice(0, ready);
    if (out !== '') {
      this.#sinceMs = this.#context.monotonicMs();
      this.#hasResponded = true;
    }
    if (this.#closing && this.#slots.length === 0) this.#end(out);
    else if (out !== '' && !this.#socket.write(out, 'latin1')) this.#block();
    if (!this.#closing) this.#resume();
  }

  /**
   * Sends the responses to fast lookups at once, which is cheaper than scheduling a flush. During a slow lookup, a local
   * proxy goes to sleep, and waking it costs as much as the lookup. Writing those responses together wakes it only once.
   */
  #flushAfter(lookupMs: number): void {
    if (lookupMs < slowLookupMs) this.flush();
    else this.#context.dirty(this);
  }

  #read(wasInHead: boolean): void {
    const { domains, limits, monotonicMs } = this.#context;
    let requests = 0;
    while (!this.#closing && this.#reader.hasPartial) {
      if (this.#slots.length >= limits.maxPipelined) {
        this.#pause();
        return;
      }
      const { bytes, offset: start } = this.#reader;
      const head = this.#reader.next();
      if (head.kind === 'incomplete') break;
      if (head.kind === 'refused') {
        this.#reject(head.status);
        return;
      }
      requests++;
      const close =
        !head.keepAlive || this.#context.isDraining() || this.#context.readiness?.closesConnections === true;
      const domain = domains?.find(bytes, head.host, head.hostEnd);
      const { code: path, isHead, isPrefetch, form } = head;
      const end = head.end - (form?.length ?? 0);
      const slot: Slot = {
        path,
        head: { bytes, start, end },
        isHead,
        isPrefetch,
        close,
        domain,
        form,
        response: undefined,
      };
      this.#slots.push(slot);
      if (close) this.#closing = true;
      respond(this.#client, slot);
    }
    if (this.#ended) this.#close();
    // The head timeout starts at the first byte of the request head. Further bytes do not extend that timeout, and
    // empty lines do not extend the idle timeout.
    if (requests > 0 || (!wasInHead && this.#reader.isInHead)) this.#sinceMs = monotonicMs();
  }

  #reject(status: PageStatus): void {
    const { count, domains, pages, responses } = this.#context;
    const { bytes, offset: start } = this.#reader;
    const head = { bytes, start, end: bytes.length };
    // The parser accepts only the methods of visits.
    const preflight = status === 405 && /^\s*OPTIONS /.test(textOf(head)) ? responses.preflight() : undefined;
    if (preflight === undefined) count('refused');
    const domain = domains?.findInHead(textOf(head));
    const slot: Slot = { path: '', head, isHead: this.#reader.drop(), close: true, domain, response: undefined };
    this.#slots.push(slot);
    this.#closing = true;
    this.#send(slot, preflight ?? responses.page(status, pages.add('badRequest', slot)));
  }

  #send(slot: Slot, response: string): void {
    slot.response = response;
    this.#markDirty();
  }

  #markDirty(): void {
    if (this.#isDirty) return;
    this.#isDirty = true;
    this.#context.dirty(this);
  }

  #close(): void {
    this.#closing = true;
    if (this.#slots.length === 0) this.#end('');
  }

  /** Half-closes the socket and discards further input, because closing with unread bytes could drop the response. */
  #end(out: string): void {
    // Avoid calling `end` twice, which would waste time building an unused error and stack trace.
    if (!this.#socket.writableEnded) this.#socket.end(out, 'latin1');
    if (!this.#reading) this.#socket.resume();
  }

  #block(): void {
    if (this.#blocked) return;
    this.#blocked = true;
    this.#pause();
    this.#socket.once('drain', () => {
      this.#blocked = false;
      this.#sinceMs = this.#context.monotonicMs();
      this.#resume();
    });
  }

  #pause(): void {
    if (!this.#reading) return;
    this.#reading = false;
    this.#socket.pause();
  }

  #resume(): void {
    if (this.#reading || this.#blocked || this.#closing) return;
    this.#reading = true;
    this.#socket.resume();
    this.#read(true);
  }
}

/** A request keeps the whole buffer in which it arrived, and shares it with its neighbours. */
function memoryOf(slots: readonly Slot[]): number {
  let bytes = 0;
  let counted: Buffer | undefined;
  for (const { head, response = '' } of slots) {
    bytes += overheadBytes + response.length + (head.bytes === counted ? 0 : head.bytes.length);
    counted = head.bytes;
  }
  return bytes;
}

/** Frees the input of requests that will get no response. Their lookups may refer to the slots for much longer. */
function abandon(slots: readonly Slot[]): void {
  for (const slot of slots) {
    slot.head = noHead;
    slot.form = undefined;
  }
}
