// SPDX-License-Identifier: Apache-2.0
// Groups the rows of an import into requests. The client, the node and any proxy each limit the time of a request, so
// the first batch is small enough for a slow uplink, and later ones grow to what the connection carries in a second.
import type { ImportedLink } from '@shortlink/client/api.gen.ts';
import type { LinkRow } from './link-rows.ts';

const batchMaxLinks = 1000;
/** In characters. This takes about one second at 200 kbit/s. */
const batchMinLength = 24_000;
/** Each character takes at most six bytes of a 4 MiB request. */
const batchMaxLength = 600_000;
const batchTargetMs = 1000;
/** A rate limiter lets a short burst through, so one fast batch proves little. */
const growthMax = 3;

interface Batch {
  readonly rows: LinkRow[];
  length: number;
}

/** Sends one batch at a time, while the next is being parsed, until the rows end or the import is stopped. */
export async function sendAll(
  rows: AsyncIterable<readonly LinkRow[]>,
  progress: { readonly isStopped: boolean },
  send: (batch: readonly LinkRow[]) => Promise<void>,
): Promise<void> {
  let maxLength = batchMinLength;
  const sendAndMeasure = async (batch: Batch): Promise<void> => {
    const startMs = performance.now();
    await send(batch.rows);
    const factor = Math.min(growthMax, batchTargetMs / (performance.now() - startMs));
    maxLength = Math.min(batchMaxLength, Math.max(batchMinLength, batch.length * factor));
  };
  let sent = Promise.resolve();
  try {
    for await (const batch of batchesOf(rows, () => maxLength)) {
      await sent;
      if (progress.isStopped) break;
      sent = sendAndMeasure(batch);
      // The next `await` reports a failure.
      sent.catch(() => {});
    }
  } finally {
    await sent;
  }
}

async function* batchesOf(rows: AsyncIterable<readonly LinkRow[]>, maxLength: () => number): AsyncGenerator<Batch> {
  let batch: Batch = { rows: [], length: 0 };
  for await (const some of rows) {
    for (const row of some) {
      batch.length += lengthOf(row.link ?? {});
      if (batch.rows.push(row) < batchMaxLinks && batch.length < maxLength()) continue;
      yield batch;
      batch = { rows: [], length: 0 };
    }
  }
  if (batch.rows.length > 0) yield batch;
}

/** Returns the length of the link in JSON, not counting escapes in its texts. */
function lengthOf(link: ImportedLink): number {
  let length = 2;
  for (const name in link) {
    const value = link[name as keyof ImportedLink];
    length += name.length + 6 + (typeof value === 'string' ? value : JSON.stringify(value ?? null)).length;
  }
  return length;
}
