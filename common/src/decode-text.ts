// SPDX-License-Identifier: Apache-2.0

/**
 * Decodes a UTF-8 or UTF-16 text file and removes any byte-order mark. Invalid bytes become U+FFFD. If there is no
 * byte-order mark, UTF-16 is detected by a zero byte in the first character. This works because YAML and JSON files
 * start with an ASCII character (YAML 1.2, §5.2).
 */
export function decodeText(bytes: Uint8Array): string {
  return new TextDecoder(encodingOf(bytes)).decode(bytes);
}

const strictUtf8 = new TextDecoder('utf-8', { fatal: true });

/** Like `decodeText`, but returns undefined for invalid bytes. Use it for text that will be stored. */
export function decodeTextStrictly(bytes: Uint8Array): string | undefined {
  try {
    const encoding = encodingOf(bytes);
    return (encoding === 'utf-8' ? strictUtf8 : new TextDecoder(encoding, { fatal: true })).decode(bytes);
  } catch (error) {
    if (error instanceof TypeError) return undefined;
    throw error;
  }
}

function encodingOf([first = 1, second = 1]: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf-16le';
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return 'utf-16be';
  return 'utf-8';
}
