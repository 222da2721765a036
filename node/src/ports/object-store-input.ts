// SPDX-License-Identifier: Apache-2.0
// Validates object store arguments before a request is sent. Every ObjectStore uses these checks, so all
// implementations reject the same input as `invalid`.
import { checkNameStart, checkObjectName } from '@shortlink/common/admin/object-name.ts';
import { limits } from '@shortlink/common/limits.ts';
import { ObjectStoreError } from './object-store.ts';
import type { ByteRange, ListQuery, UploadOptions } from './object-store.ts';

export function requireObjectName(name: string): void {
  const wrong = checkObjectName(name);
  if (wrong !== undefined) throw invalid(`the object name ${JSON.stringify(name)} is ${wrong}`);
}

export function requireRange(name: string, { offset, length }: ByteRange): void {
  if (Number.isSafeInteger(offset) && offset >= 0 && Number.isSafeInteger(length) && length >= 1) return;
  throw invalid(`invalid range for ${name}: ${length} bytes at offset ${offset}`);
}

export function requireNameStart(prefix: string): void {
  const wrong = checkNameStart(prefix);
  if (wrong !== undefined) throw invalid(`the prefix ${JSON.stringify(prefix)} is ${wrong}`);
}

export function requireListQuery({ prefix, limit }: ListQuery): void {
  requireNameStart(prefix);
  if (Number.isInteger(limit) && limit >= 1 && limit <= limits.objectListMaxNames) return;
  throw invalid(`page size must be 1 to ${limits.objectListMaxNames}, got ${limit}`);
}

/** Tracks the part sizes of a multipart upload, and checks that the parts form a complete object. */
export class UploadParts {
  readonly #name: string;
  readonly #partBytes: number;
  readonly #lengths = new Map<number, number>();

  constructor(name: string, { partBytes }: UploadOptions, minPartBytes: number) {
    requireObjectName(name);
    if (!Number.isSafeInteger(partBytes) || partBytes < minPartBytes || partBytes < 1) {
      throw invalid(`part size must be at least ${minPartBytes} bytes for this object store, got ${partBytes}`);
    }
    this.#name = name;
    this.#partBytes = partBytes;
  }

  /** Returns the offset of a part in the object. */
  offsetOf(number: number, length: number): number {
    if (!Number.isInteger(number) || number < 1 || number > limits.objectMaxParts) {
      throw invalid(`part number ${number} of ${this.#name} must be 1 to ${limits.objectMaxParts}: use larger parts`);
    }
    if (length < 1 || length > this.#partBytes) {
      throw invalid(`part ${number} of ${this.#name} has ${length} bytes instead of 1 to ${this.#partBytes}`);
    }
    return (number - 1) * this.#partBytes;
  }

  written(number: number, length: number): void {
    this.#lengths.set(number, length);
  }

  /** Returns the part count and the object size. Throws if a part is missing, or if any part but the last is short. */
  whole(): { readonly count: number; readonly size: number } {
    const count = this.#lengths.size;
    if (count === 0) throw invalid(`the upload of ${this.#name} has no parts: use put for an empty object`);
    let size = 0;
    for (let number = 1; number <= count; number++) {
      const length = this.#lengths.get(number);
      if (length === undefined) throw invalid(`the upload of ${this.#name} lacks part ${number}`);
      if (number < count && length < this.#partBytes) {
        throw invalid(`part ${number} of ${this.#name} has ${length} bytes instead of ${this.#partBytes}`);
      }
      size += length;
    }
    return { count, size };
  }
}

function invalid(message: string): ObjectStoreError {
  return new ObjectStoreError('invalid', message);
}
