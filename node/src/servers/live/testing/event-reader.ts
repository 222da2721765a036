// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { request } from 'node:http';
import type { ClientRequest, IncomingMessage } from 'node:http';

export interface ReceivedEvent {
  readonly type: string;
  readonly data: unknown;
  /** The ID from which an EventSource would resume after this event. */
  readonly lastEventId: string;
}

/**
 * Parses server-sent events as a browser does (HTML standard, §9.2.6). It reads from the response only when the caller
 * asks for an event.
 */
export class EventReader implements Disposable {
  readonly response: IncomingMessage;
  /** The raw text that has been read so far. */
  text = '';
  lastEventId: string;
  readonly #request: ClientRequest;
  readonly #chunks: AsyncIterator<string>;
  #unread = '';

  private constructor(sent: ClientRequest, response: IncomingMessage, lastEventId: string) {
    this.#request = sent;
    this.response = response.setEncoding('utf8');
    this.#chunks = response[Symbol.asyncIterator]();
    this.lastEventId = lastEventId;
  }

  static async open(url: string, headers: Readonly<Record<string, string>> = {}): Promise<EventReader> {
    const sent = request(url, { headers, agent: false }).end();
    const [response] = (await once(sent, 'response')) as [IncomingMessage];
    return new EventReader(sent, response, headers['last-event-id'] ?? '');
  }

  /** Resolves to the next event, or to undefined at the end of the response. */
  async next(): Promise<ReceivedEvent | undefined> {
    for (;;) {
      const end = this.#unread.indexOf('\n\n');
      if (end < 0) {
        if (!(await this.#read())) return undefined;
        continue;
      }
      const event = this.#dispatch(this.#unread.slice(0, end).split('\n'));
      this.#unread = this.#unread.slice(end + 2);
      if (event !== undefined) return event;
    }
  }

  /** Returns the events up to and including the next bookmark. */
  async untilMark(): Promise<readonly ReceivedEvent[]> {
    const events: ReceivedEvent[] = [];
    while (events.at(-1)?.type !== 'mark') {
      const event = await this.next();
      if (event === undefined) throw new Error(`the response ended: ${this.text}`);
      events.push(event);
    }
    return events;
  }

  [Symbol.dispose](): void {
    this.#request.destroy();
  }

  async #read(): Promise<boolean> {
    const { value, done } = await this.#chunks.next().catch(() => ({ value: '', done: true }));
    if (done === true) return false;
    this.text += value;
    this.#unread += value;
    return true;
  }

  #dispatch(lines: readonly string[]): ReceivedEvent | undefined {
    let [type, data] = ['message', ''];
    for (const line of lines) {
      const [, name, value = ''] = /^([^:]*):? ?(.*)$/.exec(line) ?? [];
      if (name === 'event') type = value;
      else if (name === 'data') data += value;
      else if (name === 'id') this.lastEventId = value;
    }
    return data === '' ? undefined : { type, data: JSON.parse(data) as unknown, lastEventId: this.lastEventId };
  }
}
