// SPDX-License-Identifier: Apache-2.0
import { change } from './changes.ts';
import type { Numbers } from './changes.ts';
import { ShortlinkError } from './errors.ts';
import { mutationHeaders } from './links.ts';
import { segmentOf } from './paths.ts';
import type { Producer } from './producer.ts';
import { pages } from './stream-pages.ts';
import type { Message, Messages, ReadOptions } from './stream-pages.ts';
import type { Patience, Request, Transport } from './transport.ts';

export interface AppendOptions {
  /** The number that the first message must get: refused with the status 412 otherwise. */
  readonly expect?: number | undefined;
}

/** How much of a stream is kept. 0: without a limit. What is left out stays as it is. */
export interface Kept {
  readonly messages?: number;
  readonly seconds?: number;
  readonly bytes?: number;
}

const json = 'application/json';

/** A stream of JSON values. Its messages stay in the order in which they were appended. */
export class Stream<T> {
  readonly #transport: Transport;
  readonly #name: string;
  readonly #path: string;
  readonly #producer: Producer;

  constructor(transport: Transport, producer: Producer, name: string) {
    this.#transport = transport;
    this.#producer = producer;
    this.#name = name;
    this.#path = `/streams/${segmentOf(name)}`;
  }

  /** Appends a message, exactly once. Creates the stream if there is none. Appends take effect in their order. */
  async append(message: T, options: AppendOptions = {}): Promise<Numbers> {
    return this.appendAll([message], options);
  }

  /** As `append`, for all of these messages or none. */
  async appendAll(messages: readonly T[], { expect }: AppendOptions = {}): Promise<Numbers> {
    if (messages.length === 0) throw new TypeError('appendAll: there is no message');
    const all = [...messages];
    return this.#producer.inTurn(this.#name, async () =>
      expect === undefined ? this.#append(all) : this.#appendAt(expect, all),
    );
  }

  /** The values of all messages that there are now. @throws ShortlinkError with the status 410 rather than leave out what was cut off or lost */
  async *read(options: ReadOptions = {}): AsyncGenerator<T> {
    for await (const { messages, gone } of pages<T>(this.#transport, this.#path, options, false)) {
      const { rewoundTo = 0, deletedBefore = 0, areSomeMissed = false } = gone ?? {};
      if (rewoundTo > 0) throw goneError('rewound', `the messages from ${rewoundTo} on were lost with their cluster`);
      if (areSomeMissed) throw goneError('gone', `the messages before ${deletedBefore} were cut off`);
      for (const { value } of messages) yield value;
    }
  }

  /**
   * All messages from a place on, then each new one as it comes, and which are gone; through other nodes when one fails. Ends when the
   * stream is closed. @throws ShortlinkError with the status 404 when it was deleted
   */
  follow(options: ReadOptions = {}): AsyncGenerator<Messages<T>> {
    return pages(this.#transport, this.#path, options, true);
  }

  /** Appends a message that must get this number. */
  async set(number: number, message: T): Promise<void> {
    await this.append(message, { expect: number });
  }

  /** Returns undefined when there is no such message. */
  async get(number: number): Promise<Message<T> | undefined> {
    try {
      const response = await this.#transport.ask({ method: 'GET', path: this.#message(number) });
      return (await response.json()) as Message<T>;
    } catch (error) {
      if (error instanceof ShortlinkError && error.status === 404) return undefined;
      throw error;
    }
  }

  /** Deletes one message; no other one gets its number. Returns whether there was one. */
  async deleteMessage(number: number): Promise<boolean> {
    try {
      await this.#transport.ask({ method: 'DELETE', path: this.#message(number), headers: mutationHeaders() });
      return true;
    } catch (error) {
      if (error instanceof ShortlinkError && error.status === 404) return false;
      throw error;
    }
  }

  /** Deletes all messages before this number. */
  async trim(firstNumber: number): Promise<void> {
    const path = `${this.#messages}?before=${encodeURIComponent(firstNumber)}`;
    await this.#transport.ask({ method: 'DELETE', path, headers: mutationHeaders() });
  }

  /** Sets how much is kept from now on. */
  async keep({ messages, seconds, bytes }: Kept): Promise<void> {
    const headers = { 'content-type': json, ...mutationHeaders() };
    const body = JSON.stringify({ keepMessages: messages, keepSeconds: seconds, keepBytes: bytes });
    await this.#transport.ask({ method: 'PATCH', path: this.#resource, headers, body });
  }

  /** Takes no more messages. */
  async close(): Promise<void> {
    await this.#ask({ method: 'POST', headers: { 'stream-closed': 'true' } });
  }

  async delete(): Promise<void> {
    await this.#ask({ method: 'DELETE', headers: mutationHeaders() });
  }

  get #resource(): string {
    return `/api/v1/streams/${segmentOf(this.#name)}`;
  }

  get #messages(): string {
    return `${this.#resource}/messages`;
  }

  #message(number: number): string {
    return `${this.#messages}/${segmentOf(number)}`;
  }

  async #appendAt(expectedNumber: number, messages: readonly T[]): Promise<Numbers> {
    const appendStream = { stream: this.#name, messages, expectedNumber, create: true };
    await change(this.#transport, [{ appendStream }]);
    return { firstNumber: expectedNumber, nextNumber: expectedNumber + messages.length };
  }

  async #append(messages: readonly T[]): Promise<Numbers> {
    const headers = { 'content-type': json, ...this.#producer.nextHeaders() };
    const request = { method: 'POST', headers, body: JSON.stringify(messages) };
    const patience = { endMs: performance.now() + this.#transport.timeoutMs };
    const response = await this.#ask(request, patience).catch(async (error: unknown) => {
      if (!(error instanceof ShortlinkError) || error.status !== 404) throw error;
      await this.#ask({ method: 'PUT', headers: { 'content-type': json } }, patience);
      return this.#ask(request, patience);
    });
    // An offset begins with the number of the next message.
    const nextNumber = Number.parseInt(response.headers.get('stream-next-offset') ?? '', 10);
    return { firstNumber: nextNumber - messages.length, nextNumber };
  }

  async #ask(request: Omit<Request, 'path' | 'isLive'>, patience?: Patience): Promise<Response> {
    return this.#transport.ask({ ...request, path: this.#path, isLive: true }, patience);
  }
}

function goneError(kind: string, message: string): ShortlinkError {
  return new ShortlinkError(message, { status: 410, kind, field: undefined, isRetryable: false });
}
