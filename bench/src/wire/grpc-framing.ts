// SPDX-License-Identifier: Apache-2.0

/** Each gRPC message starts with a flag (compressed or not) and its length. */
export const messageHeaderBytes = 5;

export function lengthPrefixed(message: Uint8Array): Buffer {
  const bytes = Buffer.allocUnsafe(messageHeaderBytes + message.length);
  bytes[0] = 0;
  bytes.writeUInt32BE(message.length, 1);
  bytes.set(message, messageHeaderBytes);
  return bytes;
}

/** Splits a stream of bytes into messages. */
export class MessageReader {
  #parts: Buffer[] = [];
  #length = 0;
  /** The number of buffered bytes needed to complete the next message or its header. */
  #needed = messageHeaderBytes;

  /** Appends a chunk and yields every message that is now complete. The messages are views of the input, not copies. */
  *push(chunk: Buffer): Generator<Buffer> {
    this.#parts.push(chunk);
    this.#length += chunk.length;
    if (this.#length < this.#needed) return;
    let bytes = this.#parts.length === 1 ? chunk : Buffer.concat(this.#parts);
    for (;;) {
      this.#needed = messageHeaderBytes + (bytes.length < messageHeaderBytes ? 0 : bytes.readUInt32BE(1));
      if (bytes.length < this.#needed) break;
      yield bytes.subarray(messageHeaderBytes, this.#needed);
      bytes = bytes.subarray(this.#needed);
    }
    this.#parts = bytes.length === 0 ? [] : [bytes];
    this.#length = bytes.length;
  }
}
