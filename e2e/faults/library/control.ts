// SPDX-License-Identifier: Apache-2.0
import { closeSync, openSync, readSync, writeSync } from 'node:fs';

/** The file operations that support fault injection. The values must match faults.c. */
const operationBits = { write: 1, sync: 2, read: 4 } as const;

/** Linux errno values. faults.c treats -1 as a special value. */
const errorNumbers = { none: -1, EIO: 5, ENOSPC: 28 } as const;

export interface FileFault {
  /** A glob for the file names, such as `*.log`. */
  readonly files: string;
  readonly operations: readonly (keyof typeof operationBits)[];
  /** If omitted, the operations succeed after the delay. With 'none', a sync does nothing but reports success. */
  readonly error?: keyof typeof errorNumbers;
  readonly delayMs?: number;
}

export interface Route {
  /** The loopback port to which the process connects. */
  readonly from: number;
  /** The port to which the connection is redirected. */
  readonly to: number;
}

// The offsets of `struct control` in faults.c.
const at = { shift: 0, operations: 8, error: 12, delay: 16, hits: 20, pattern: 24, routes: 64, route: 68 } as const;
const patternBytes = 40;
const maxRoutes = 64;
const bytes = at.route + 4 * maxRoutes;

/** The control file of the fault library. Tests use it to configure faults in a running process. */
export class Control implements Disposable {
  readonly #file: number;

  constructor(path: string) {
    this.#file = openSync(path, 'w+');
    writeSync(this.#file, Buffer.alloc(bytes), 0, bytes, 0);
  }

  /** Sets the offset of the process's wall clock. */
  shiftClock(byMs: number): void {
    const value = Buffer.alloc(8);
    value.writeBigInt64LE(BigInt(Math.round(byMs)) * 1_000_000n);
    this.#write(at.shift, value);
  }

  /** Makes file operations fail or slows them down, replacing any previous file fault. */
  failFiles(fault: FileFault): void {
    const { files, operations, error, delayMs = 0 } = fault;
    if (files.length >= patternBytes) throw new Error(`the pattern ${files} is too long`);
    this.healFiles();
    const pattern = Buffer.alloc(patternBytes);
    pattern.write(files);
    this.#write(at.pattern, pattern);
    this.#writeNumber(at.error, error === undefined ? 0 : errorNumbers[error]);
    this.#writeNumber(at.delay, delayMs);
    this.#writeNumber(at.hits, 0);
    // Write the operations last, because that activates the fault.
    this.#writeNumber(
      at.operations,
      operations.reduce((sum, name) => sum | operationBits[name], 0),
    );
  }

  healFiles(): void {
    this.#writeNumber(at.operations, 0);
  }

  /** The number of operations that the latest file fault has affected. */
  get hits(): number {
    const value = Buffer.alloc(4);
    readSync(this.#file, value, 0, 4, at.hits);
    return value.readUInt32LE();
  }

  route(routes: readonly Route[]): void {
    if (routes.length > maxRoutes) throw new Error(`more than ${maxRoutes} routes`);
    for (const [i, { from, to }] of routes.entries()) this.#writeNumber(at.route + 4 * i, from + to * 2 ** 16);
    this.#writeNumber(at.routes, routes.length);
  }

  [Symbol.dispose](): void {
    closeSync(this.#file);
  }

  #writeNumber(offset: number, number: number): void {
    const value = Buffer.alloc(4);
    value.writeInt32LE(number | 0);
    this.#write(offset, value);
  }

  #write(offset: number, value: Buffer): void {
    writeSync(this.#file, value, 0, value.length, offset);
  }
}
