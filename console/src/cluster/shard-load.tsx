// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { capitalize, formatBytes, plural } from '../text/format.ts';
import { locale } from '../text/language.ts';
import { Table } from '../ui/layout.tsx';

/** Shows the range, size and load of each shard, and the progress of a running split or merge. */
export function ShardLoad({ listing: { shards, resharding } }: { readonly listing: Api.ShardListing }): VNode {
  return (
    <>
      {resharding !== undefined && (
        <label class="resharding">
          {capitalize(`${resharding.isAutomatic ? 'automatic ' : ''}${resharding.description}`)}
          <progress max={100} value={resharding.percent ?? 0} />
          {resharding.percent === undefined ? 'Progress unknown' : `${resharding.percent} %`}
          {resharding.remainingSeconds !== undefined &&
            `, about ${plural(Math.ceil(resharding.remainingSeconds / 60), 'minute')} left`}
          {resharding.waitingFor !== undefined && `, waiting for ${resharding.waitingFor}`}
        </label>
      )}
      <Table
        rows={shards}
        columns={{
          Shard: ({ id }) => <strong>{id}</strong>,
          Range: ({ range }) => <code>{range}</code>,
          Size: ({ usage }) => (usage ? formatBytes(usage.hotBytes + usage.chunkBytes) : '–'),
          'Writes per second': ({ usage }) => usage?.writesPerSecond.toLocaleString(locale()) ?? '–',
          'Hot keys': ({ usage }) =>
            usage?.hotKeys.map(({ key, percent }) => `${key} (${percent} %)`).join(', ') || '–',
        }}
      />
    </>
  );
}
