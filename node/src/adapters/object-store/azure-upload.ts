// SPDX-License-Identifier: Apache-2.0
// Uploads a large object to Azure Blob Storage. Each part is staged as a block of the blob, and a conditional Put Block
// List creates the blob from them. Azure discards uncommitted blocks when another writer creates the blob, or after a
// week (https://learn.microsoft.com/rest/api/storageservices/put-block-list).
import { hash, randomUUID } from 'node:crypto';
import type { BlockBlobClient } from '@azure/storage-blob';
import type { UploadParts } from '../../ports/object-store-input.ts';
import type { BodyOptions, CompleteOutcome, ObjectUpload, StoreCallOptions } from '../../ports/object-store.ts';
import { azurePermissions, ifExists } from './azure-errors.ts';
import type { BucketCalls } from './bucket-calls.ts';
import { verifiedCopy } from './object-body.ts';

interface UploadTarget {
  readonly calls: BucketCalls;
  readonly blob: () => Promise<BlockBlobClient>;
  readonly name: string;
  readonly parts: UploadParts;
}

export class AzureUpload implements ObjectUpload {
  readonly #target: UploadTarget;
  /** Concurrent uploads of one name share the blob's uncommitted blocks, so their block IDs must differ. */
  readonly #id = randomUUID();
  #isAborted = false;

  constructor(target: UploadTarget) {
    this.#target = target;
  }

  async writePart(number: number, body: Uint8Array, { crc32, timeoutMs }: BodyOptions): Promise<void> {
    const { calls, blob, name, parts } = this.#target;
    const call = { what: `part ${number} of ${name}`, timeoutMs, permission: azurePermissions.write };
    parts.offsetOf(number, body.length);
    if (this.#isAborted) throw calls.error(call, 'the upload no longer exists: start a new one', { kind: 'invalid' });
    const sent = verifiedCopy(name, body, crc32);
    const transactionalContentMD5 = hash('md5', sent, 'buffer');
    await calls.run(call, async (abortSignal) =>
      (await blob()).stageBlock(this.#blockId(number), sent, sent.length, { transactionalContentMD5, abortSignal }),
    );
    parts.written(number, sent.length);
  }

  async complete({ timeoutMs }: StoreCallOptions): Promise<CompleteOutcome> {
    const { calls, blob, name, parts } = this.#target;
    const blocks = Array.from({ length: parts.whole().count }, (_, i) => this.#blockId(i + 1));
    if (this.#isAborted) return 'gone';
    return calls.run<CompleteOutcome, CompleteOutcome>(
      { what: `complete ${name}`, timeoutMs, permission: azurePermissions.write },
      async (abortSignal) => {
        await (await blob()).commitBlockList(blocks, { conditions: { ifNoneMatch: '*' }, abortSignal });
        return 'created';
      },
      (failure) => (failure.code === 'InvalidBlockList' ? 'gone' : ifExists(failure)),
    );
  }

  /** The blocks are left to expire. Only deleting the blob removes them, and another writer may have created it. */
  async abort(): Promise<void> {
    this.#isAborted = true;
  }

  /** All block IDs of a blob must have the same length. */
  #blockId(number: number): string {
    return btoa(`${this.#id}-${String(number).padStart(5, '0')}`);
  }
}
