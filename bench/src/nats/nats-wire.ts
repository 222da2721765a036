// SPDX-License-Identifier: Apache-2.0
// Reads what a NATS server sends to a client.

/** A server message: one line, followed by a payload for `MSG`. */
export interface NatsMessage {
  /** `INFO`, `MSG`, `PING`, `PONG`, `+OK` or `-ERR`. */
  readonly verb: string;
  readonly subject: string;
  /** The payload for `MSG`, or the rest of the line for other verbs. */
  readonly payload: Buffer;
}

const crlf = '\r\n';
const none = Buffer.alloc(0);

/** Splits the bytes of a connection into messages. */
export class NatsReader {
  #rest: Buffer = none;

  push(bytes: Buffer): NatsMessage[] {
    const all = this.#rest.length === 0 ? bytes : Buffer.concat([this.#rest, bytes]);
    const messages: NatsMessage[] = [];
    let at = 0;
    for (;;) {
      const found = messageAt(all, at);
      if (found === undefined) break;
      messages.push(found.message);
      at = found.end;
    }
    this.#rest = all.subarray(at);
    return messages;
  }
}

/** Returns undefined if the message is incomplete. */
function messageAt(bytes: Buffer, at: number): { readonly message: NatsMessage; readonly end: number } | undefined {
  const lineEnd = bytes.indexOf(crlf, at, 'latin1');
  if (lineEnd < 0) return undefined;
  const line = bytes.toString('latin1', at, lineEnd);
  const start = lineEnd + crlf.length;
  const [verb = '', subject = ''] = line.split(' ', 2);
  if (verb !== 'MSG')
    return { message: { verb, subject: '', payload: Buffer.from(line.slice(verb.length + 1)) }, end: start };
  // The line has the format `MSG subject id [reply] length`.
  const length = Number(line.slice(line.lastIndexOf(' ') + 1));
  const end = start + length + crlf.length;
  if (bytes.length < end) return undefined;
  return { message: { verb, subject, payload: bytes.subarray(start, start + length) }, end };
}
