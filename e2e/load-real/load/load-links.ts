// SPDX-License-Identifier: Apache-2.0
import type { InputLink } from '../input/url-stream.ts';
import { createBatch } from './batch-client.ts';
import type { CreatedLink, LinkFileWriter } from './link-file.ts';

export interface LoadPlan {
  readonly apis: readonly string[];
  /** Maximum number of links. */
  readonly limit: number;
  readonly onProgress: (created: number) => void;
  /** Number of links in a batch, 1,000 by default. */
  readonly batchLinks?: number;
}

export interface LoadResult {
  readonly created: number;
  readonly urlBytes: number;
  readonly seconds: number;
  /** The number of rejected rows, by error message. */
  readonly refused: ReadonlyMap<string, number>;
  /** Examples of links whose URL in the API response differs from the normalized input URL. */
  readonly altered: readonly string[];
}

const batchesInFlightPerApi = 2;
const maxExamples = 10;

/** Creates the links in batches, through all APIs concurrently. */
export async function loadLinks(
  links: AsyncIterator<InputLink>,
  file: LinkFileWriter,
  plan: LoadPlan,
): Promise<LoadResult> {
  const refused = new Map<string, number>();
  const altered: string[] = [];
  const progress = { taken: 0, created: 0, urlBytes: 0 };
  const { batchLinks = 1000 } = plan;
  const reading = serialized(async (): Promise<InputLink[]> => {
    const batch: InputLink[] = [];
    while (batch.length < batchLinks && progress.taken < plan.limit) {
      const next = await links.next();
      if (next.done === true) break;
      batch.push(next.value);
      progress.taken++;
    }
    return batch;
  });
  const worker = async (api: number): Promise<void> => {
    for (;;) {
      const batch = await reading();
      if (batch.length === 0) return;
      const results = await createBatch(plan.apis[api] ?? '', batch);
      const created: CreatedLink[] = [];
      for (const [i, result] of results.entries()) {
        if (result.kind === 'refused') {
          const reason = withoutDetail(result.reason);
          refused.set(reason, (refused.get(reason) ?? 0) + 1);
          continue;
        }
        const url = URL.parse(batch[i]?.url ?? '')?.href ?? '';
        if (result.url !== url && altered.length < maxExamples) altered.push(`${batch[i]?.url}: ${result.url}`);
        created.push({ api, code: result.code, url });
        progress.urlBytes += url.length;
      }
      await file.write(created);
      progress.created += created.length;
      plan.onProgress(progress.created);
    }
  };
  const startMs = performance.now();
  const length = batchesInFlightPerApi;
  const workers = plan.apis.flatMap((_, api) => Array.from({ length }, async () => worker(api)));
  await Promise.all(workers);
  const seconds = (performance.now() - startMs) / 1000;
  return { created: progress.created, urlBytes: progress.urlBytes, seconds, refused, altered };
}

/** Serializes calls to `task`, because an iterator allows only one reader at a time. */
function serialized<T>(task: () => Promise<T>): () => Promise<T> {
  let last: Promise<unknown> = Promise.resolve();
  return () => {
    const next = last.then(task);
    last = next.catch(() => undefined);
    return next;
  };
}

/** Removes quoted input from an error message, so that errors of the same kind are counted together. */
export function withoutDetail(reason: string): string {
  return reason.replaceAll(/\([^)]*\)|"[^"]*"/g, '…').slice(0, 120);
}
