// SPDX-License-Identifier: Apache-2.0

const marker = '"streamNextOffset":"';
const numberDigits = 16;
const offsetLength = marker.length + numberDigits;

/**
 * Extracts the stream offset from server-sent events. It does not parse messages, because the load generator shares CPU
 * cores with the servers.
 */
export class OffsetReader {
  #end = '';

  /** Returns the last sequence number in these bytes, or undefined if there is none. */
  push(bytes: Buffer): number | undefined {
    // An offset may be split between two pieces of input, so keep the text around their boundary.
    const border = this.#end + bytes.toString('latin1', 0, offsetLength);
    this.#end = (this.#end + bytes.toString('latin1', Math.max(0, bytes.length - offsetLength))).slice(
      1 - offsetLength,
    );
    for (
      let at = bytes.lastIndexOf(marker, undefined, 'latin1');
      at >= 0;
      at = bytes.lastIndexOf(marker, at - 1, 'latin1')
    ) {
      if (at + offsetLength <= bytes.length) return numberAt(bytes.toString('latin1', at, at + offsetLength), 0);
      if (at === 0) break;
    }
    const at = border.lastIndexOf(marker);
    return at >= 0 && at + offsetLength <= border.length ? numberAt(border, at) : undefined;
  }
}

function numberAt(text: string, at: number): number {
  return Number(text.slice(at + marker.length, at + offsetLength));
}
