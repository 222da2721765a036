// SPDX-License-Identifier: Apache-2.0

/** The required part of node:fs. It is injected because this package cannot import Node.js modules. */
interface Files {
  openSync(path: string, flags: 'r'): number;
  readSync(descriptor: number, buffer: Uint8Array): number;
  closeSync(descriptor: number): void;
}

/**
 * Reads a whole file, or standard input for 0. It counts the bytes, because a pipe or a device has no size.
 * @throws Error
 */
export function readSmallFile(files: Files, path: string | 0, maxMib = 4): Uint8Array {
  const descriptor = path === 0 ? path : files.openSync(path, 'r');
  try {
    // The operating system allocates only the pages that are written.
    const buffer = new Uint8Array(maxMib * 2 ** 20 + 1);
    for (let length = 0; length < buffer.length;) {
      const count = files.readSync(descriptor, buffer.subarray(length));
      if (count === 0) return buffer.slice(0, length);
      length += count;
    }
    throw new Error(`${path === 0 ? 'standard input' : path} is larger than ${maxMib} MiB`);
  } finally {
    if (path !== 0) files.closeSync(descriptor);
  }
}
