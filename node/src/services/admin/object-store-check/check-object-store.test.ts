// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { describe, expect, it } from 'vitest';
import { MemoryBucket } from '../../../../sim/object-store/memory-bucket.ts';
import { SimObjectStore } from '../../../../sim/object-store/sim-object-store.ts';
import { SimRandom } from '../../../../sim/world/sim-random.ts';
import { systemClock } from '../../../adapters/system/system-clock.ts';
import { systemTimers } from '../../../adapters/system/system-timers.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import type { ObjectStore, ObjectUpload } from '../../../ports/object-store.ts';
import { checkObjectStore, verdictLine } from './check-object-store.ts';
import type { CheckScope, StoreReport } from './check-object-store.ts';

const minPartBytes = 1000;

interface Fixture {
  readonly bucket: MemoryBucket;
  readonly store: ObjectStore;
}

function conforming(): Fixture {
  const bucket = new MemoryBucket();
  return { bucket, store: new SimObjectStore({ bucket, clock: systemClock, timers: systemTimers, minPartBytes }) };
}

/** Wraps the store and overrides some of its methods. */
function changed(store: ObjectStore, changes: Partial<ObjectStore>): ObjectStore {
  return {
    minPartBytes: store.minPartBytes,
    put: async (...args) => store.put(...args),
    startUpload: async (...args) => store.startUpload(...args),
    get: async (...args) => store.get(...args),
    getRange: async (...args) => store.getRange(...args),
    head: async (...args) => store.head(...args),
    list: async (...args) => store.list(...args),
    delete: async (...args) => store.delete(...args),
    abortUploads: async (...args) => store.abortUploads(...args),
    close: async () => store.close(),
    ...changes,
  };
}

function changedUpload(store: ObjectStore, change: (upload: ObjectUpload, name: string) => Partial<ObjectUpload>) {
  return changed(store, {
    startUpload: async (name, options) => {
      const upload = await store.startUpload(name, options);
      return {
        writePart: async (...args) => upload.writePart(...args),
        complete: async (...args) => upload.complete(...args),
        abort: async (...args) => upload.abort(...args),
        ...change(upload, name),
      };
    },
  });
}

async function check(store: ObjectStore, scope: CheckScope = 'full'): Promise<StoreReport> {
  return checkObjectStore(store, new SimRandom(1), { scope, timeoutMs: 10_000 });
}

function brokenIds(report: StoreReport): string[] {
  return report.promises.filter(({ verdict }) => verdict === 'broken').map(({ id }) => id);
}

describe.each<CheckScope>(['short', 'full'])('the %s check of a correct store', (scope) => {
  it('confirms every guarantee and leaves no objects behind', async () => {
    const { bucket, store } = conforming();
    const report = await check(store, scope);
    expect(brokenIds(report)).toEqual([]);
    expect(report).toMatchObject({ verdict: 'safe', leftBehind: undefined });
    expect(verdictLine(report)).toMatch(/^safe: /);
    expect([bucket.size, bucket.uploadCount]).toEqual([0, 0]);
  });

  it('does not touch existing objects', async () => {
    const { bucket, store } = conforming();
    bucket.put('manifest/1', Uint8Array.of(1), 0);
    await check(store, scope);
    expect([bucket.size, bucket.get('manifest/1')]).toEqual([1, Uint8Array.of(1)]);
  });
});

const bodyless = { timeoutMs: 1000 };

type Break = (setting: Fixture) => ObjectStore;

const overwrites: Break = ({ bucket, store }) =>
  changed(store, {
    put: async (name, body, options) => {
      bucket.delete(name);
      return store.put(name, body, options);
    },
  });

const acceptsAllWriters: Break = ({ store }) =>
  changed(store, {
    put: async (...args) => {
      await store.put(...args);
      return 'created';
    },
  });

const rejectsAllWriters: Break = ({ store }) =>
  changed(store, {
    put: async (...args) => {
      await store.put(...args);
      return 'exists';
    },
  });

const lastWriterReplaces: Break = ({ bucket, store }) =>
  changed(store, {
    put: async (name, body, options) => {
      const outcome = await store.put(name, body, options);
      if (outcome === 'exists') {
        bucket.delete(name);
        await store.put(name, body, options);
      }
      return outcome;
    },
  });

const completionReplaces: Break = ({ bucket, store }) =>
  changedUpload(store, (upload, name) => ({
    complete: async (options) => {
      bucket.delete(name);
      return upload.complete(options);
    },
  }));

const completionAlwaysSucceeds: Break = ({ store }) =>
  changedUpload(store, (upload) => ({
    complete: async (options) => {
      const outcome = await upload.complete(options);
      return outcome === 'exists' ? 'created' : outcome;
    },
  }));

const mixesUpParts: Break = ({ store }) =>
  changedUpload(store, (upload) => {
    const parts = new Map<number, Uint8Array>();
    return {
      writePart: async (number, body, options) => {
        parts.set(number, body);
        await upload.writePart(number, body, options);
      },
      complete: async (options) => {
        const first = parts.get(1);
        if (parts.size > 1 && first !== undefined) await upload.writePart(1, first.toReversed(), options);
        return upload.complete(options);
      },
    };
  });

const showsPartsEarly: Break = ({ bucket, store }) =>
  changedUpload(store, (upload, name) => ({
    writePart: async (number, body, options) => {
      await upload.writePart(number, body, options);
      bucket.put(name, body, 0);
    },
  }));

const rangesAreOffByOne: Break = ({ store }) =>
  changed(store, {
    getRange: async (name, { offset, length }, options) =>
      store.getRange(name, { offset: Math.max(0, offset - 1), length }, options),
  });

const ignoresRanges: Break = ({ store }) =>
  changed(store, { getRange: async (name, _, options) => store.get(name, { ...options, maxBytes: 1e9 }) });

const remembersAbsence: Break = ({ store }) => {
  const absent = new Set<string>();
  return changed(store, {
    get: async (name, options) => {
      const body = absent.has(name) ? undefined : await store.get(name, options);
      if (body === undefined) absent.add(name);
      return body;
    },
  });
};

const remembersObjects: Break = ({ store }) => {
  const cache = new Map<string, Uint8Array>();
  return changed(store, {
    get: async (name, options) => {
      const body = cache.get(name) ?? (await store.get(name, options));
      if (body !== undefined) cache.set(name, body);
      return body;
    },
  });
};

const returnsStaleListings: Break = ({ bucket, store }) =>
  changed(store, { list: async (query) => bucket.list(query, 1) });

const dropsLastObjectOfPage: Break = ({ store }) =>
  changed(store, {
    list: async (query, options) => {
      const page = await store.list(query, options);
      return page.nextCursor === undefined ? page : { ...page, objects: page.objects.slice(0, -1) };
    },
  });

const lowercasesNames: Break = ({ store }) =>
  changed(store, { put: async (name, body, options) => store.put(name.toLowerCase(), body, options) });

const ignoresCase: Break = ({ store }) => {
  const names = new Map<string, string>();
  return changed(store, {
    put: async (name, body, options) => {
      const first = names.get(name.toLowerCase()) ?? name;
      names.set(name.toLowerCase(), first);
      return store.put(first, body, options);
    },
  });
};

function sortsBy(compare: (a: string, b: string) => number): Break {
  return ({ store }) =>
    changed(store, {
      list: async (query, options) => {
        const page = await store.list(query, options);
        return { ...page, objects: page.objects.toSorted((a, b) => compare(a.name, b.name)) };
      },
    });
}

const ignoresChecksums: Break = ({ store }) =>
  changed(store, { put: async (name, body) => store.put(name, body, bodyless) });

const ignoresPartChecksums: Break = ({ store }) =>
  changedUpload(store, (upload) => ({
    writePart: async (number, body) => upload.writePart(number, body, bodyless),
  }));

const abortsNothing: Break = ({ store }) => changedUpload(store, () => ({ abort: async () => undefined }));

const hidesUploads: Break = ({ store }) => changed(store, { abortUploads: async () => [] });

describe('a store that violates a guarantee', () => {
  it.each<[string, Break, string]>([
    ['the store overwrites objects', overwrites, 'no-overwrite'],
    ['all concurrent creates succeed', acceptsAllWriters, 'create-once'],
    ['all concurrent creates fail', rejectsAllWriters, 'create-once'],
    ['a rejected write still replaces the object', lastWriterReplaces, 'create-once'],
    ['uploads overwrite objects', completionReplaces, 'upload-no-overwrite'],
    ['all concurrent uploads succeed', completionAlwaysSucceeds, 'upload-once'],
    ['parts are visible before their upload completes', showsPartsEarly, 'upload-whole'],
    ['range reads are off by one byte', rangesAreOffByOne, 'ranges'],
    ['range reads return the whole object', ignoresRanges, 'ranges'],
    ['a cache keeps reporting a new object as missing', remembersAbsence, 'read-after-write'],
    ['a cache returns outdated objects', remembersObjects, 'read-after-write'],
    ['listings are stale', returnsStaleListings, 'list-after-write'],
    ['listings are in reverse order', sortsBy((a, b) => (a < b ? 1 : -1)), 'pages'],
    ['pagination skips an object', dropsLastObjectOfPage, 'pages'],
    ['object names are converted to lowercase', lowercasesNames, 'names'],
  ])('both scopes report "unsafe" if %s', async (_, breakIt, id) => {
    const setting = conforming();
    const report = await check(breakIt(setting));
    expect(brokenIds(report)).toContain(id);
    expect(report.verdict).toBe('unsafe');
    expect(verdictLine(report)).toMatch(/^UNSAFE: /);
    expect((await check(breakIt(conforming()), 'short')).verdict).toBe('unsafe');
  });

  it.each<[string, Break, string]>([
    ['the store accepts bodies with wrong checksums', ignoresChecksums, 'checksums'],
    ['the store accepts parts with wrong checksums', ignoresPartChecksums, 'checksums'],
    ['a multipart upload is assembled incorrectly', mixesUpParts, 'large-uploads'],
    ['names that differ only in case collide', ignoresCase, 'any-name'],
    ['aborting an upload has no effect', abortsNothing, 'abort'],
    ['incomplete uploads are not listed', hidesUploads, 'stale-uploads'],
  ])('if %s, the check lists the violation but reports "safe"', async (_, breakIt, id) => {
    const report = await check(breakIt(conforming()));
    expect(brokenIds(report)).toEqual([id]);
    expect(report.verdict).toBe('safe');
  });
});

it('rates a store as safe even if it discards a multipart upload that has lost a race', async () => {
  const store = changedUpload(conforming().store, (upload) => ({
    complete: async (options) => {
      const outcome = await upload.complete(options);
      return outcome === 'exists' ? 'gone' : outcome;
    },
  }));
  expect((await check(store)).verdict).toBe('safe');
});

it('rates a store as safe if it sorts each directory separately, as SeaweedFS does', async () => {
  const store = sortsBy((a, b) => (a.replaceAll('/', ' ') < b.replaceAll('/', ' ') ? -1 : 1))(conforming());
  expect((await check(store)).verdict).toBe('safe');
});

it.each([
  ['throttled', 'kept'],
  ['unavailable', 'unknown'],
] as const)('if the losers of a race fail as %s, the guarantee is %s', async (kind, verdict) => {
  const { store } = conforming();
  const put: ObjectStore['put'] = async (...args) => {
    if ((await store.put(...args)) === 'exists') throw new ObjectStoreError(kind, 'try again');
    return 'created';
  };
  expect((await check(changed(store, { put }), 'short')).promises[0]).toMatchObject({ id: 'create-once', verdict });
});

it('rates a store that overwrites objects as unsafe, and mentions Google Cloud Storage in the reason', async () => {
  const report = await check(overwrites(conforming()), 'short');
  expect(verdictLine(report)).toMatch(/Details: .* succeeded in creating .* Google Cloud Storage, cannot/);
});

describe('a store with failing requests', () => {
  const unavailable = async (): Promise<never> => {
    throw new ObjectStoreError('unavailable', 'it is unavailable');
  };

  it('makes the check throw if listing objects fails', async () => {
    await expect(check(changed(conforming().store, { list: unavailable }))).rejects.toThrow('it is unavailable');
  });

  it('is rated "unknown" if a required guarantee cannot be checked, but "safe" if only an optional one cannot', async () => {
    const ranges = await check(changed(conforming().store, { getRange: unavailable }));
    expect(ranges.verdict).toBe('unknown');
    expect(ranges.promises.find(({ id }) => id === 'ranges')).toMatchObject({
      verdict: 'unknown',
      detail: 'it is unavailable',
    });
    expect(ranges.promises.find(({ id }) => id === 'create-once')).toMatchObject({ verdict: 'kept' });
    expect(verdictLine(ranges)).toBe('unknown: the safety check could not finish: it is unavailable');
    expect((await check(changed(conforming().store, { abortUploads: unavailable }))).verdict).toBe('safe');
  });

  it('is rated unsafe if it also violates a guarantee', async () => {
    const setting = conforming();
    const store = changed(acceptsAllWriters(setting), { getRange: unavailable });
    expect((await check(store)).verdict).toBe('unsafe');
  });

  it('is rated unsafe if it rejects writes with NotImplemented', async () => {
    const store = changed(conforming().store, {
      put: async () => {
        throw new ObjectStoreError('unsupported', '501 NotImplemented');
      },
    });
    expect((await check(store, 'short')).verdict).toBe('unsafe');
  });

  it('is reported as having leftover objects if the cleanup fails', async () => {
    const report = await check(changed(conforming().store, { delete: unavailable }));
    expect(report.leftBehind).toBe('it is unavailable');
  });
});

it('reports each result before it starts the next check', async () => {
  const seen: string[] = [];
  await checkObjectStore(conforming().store, new SimRandom(1), {
    scope: 'short',
    timeoutMs: 1000,
    onProgress: (done, total) => seen.push(`${done}/${total}`),
    onResult: ({ id }) => seen.push(id),
  });
  expect(seen.slice(0, 4)).toEqual(['0/10', 'create-once', '1/10', 'no-overwrite']);
});

it.each<CheckScope>(['short', 'full'])('lost uploads make the verdict of the %s check unknown', async (scope) => {
  const report = await check(
    changedUpload(conforming().store, () => ({ complete: async () => 'gone' })),
    scope,
  );
  expect(brokenIds(report)).toEqual([]);
  expect(verdictLine(report)).toMatch(/^unknown: .*discarded an upload/);
});

it('reports a store that completes a new upload, but claims that its object existed', async () => {
  const store = changedUpload(conforming().store, (upload) => ({
    complete: async (options) => upload.complete(options).then(() => 'exists'),
  }));
  expect(JSON.stringify(await check(store))).toContain('reported that a new object already existed');
});
