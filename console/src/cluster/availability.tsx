// SPDX-License-Identifier: Apache-2.0
// Says whether redirects and changes work: in detail on the cluster screen, and as a banner during an outage.
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { api } from '../state/api.ts';
import { useQuery } from '../state/use-query.ts';
import { plural } from '../text/format.ts';
import { Icon } from '../ui/icon.tsx';
import { Notice } from '../ui/states.tsx';

type Verdict = readonly [tone: 'good' | 'warn' | 'bad', value: string, detail: string];

const redirectVerdicts: Readonly<Record<Api.Availability['redirects'], Verdict>> = {
  available: ['good', 'Working', 'Visitors reach the current destinations.'],
  stale: ['warn', 'Served from cache', 'Destinations may be outdated. Links with a visit limit are unavailable.'],
  partial: ['bad', 'Partly unavailable', 'Links in shards without a quorum may fail.'],
  unavailable: ['bad', 'Unavailable', 'Visitors get an error page.'],
};

const changeVerdicts: Readonly<Record<Api.Availability['changes'], Verdict>> = {
  available: ['good', 'Working', 'Links can be created and edited.'],
  partial: ['bad', 'Partly unavailable', 'Some shards have no quorum.'],
  unavailable: ['bad', 'Unavailable', 'No shard accepts changes.'],
};

const fullText = 'Shards are out of space. Check the nodes’ disks and the object store.';
const supersededText = 'A restored cluster has replaced this one. An administrator must decide which to keep.';

/** Returns undefined while the availability is unknown. */
export function useAvailability(): Api.Availability | undefined {
  const { data, error } = useQuery('availability', async (options) => api.getAvailability({}, options), {
    everyMs: 5000,
  });
  return error === undefined ? data : undefined;
}

export function OutageBanner(availability: Api.Availability): VNode | null {
  const { changes, redirects, unreachableNodes, fullShards, superseded = false } = availability;
  if (changes === 'available') return null;
  return (
    <div class="outage">
      <Notice tone="bad">
        <strong>
          Changes {changeVerdicts[changes][1].toLowerCase()}, redirects {redirectVerdicts[redirects][1].toLowerCase()}.
        </strong>{' '}
        {unreachableNodes > 0 && `The server cannot reach ${plural(unreachableNodes, 'node')} of its cluster. `}
        {superseded ? supersededText : fullShards > 0 && fullText}
      </Notice>
    </div>
  );
}

export function CriticalBanner(): VNode {
  return (
    <div class="outage">
      <Notice tone="bad">
        <strong>Uploads and backups have stopped.</strong> <a href="#/cluster">See the cause</a>
      </Notice>
    </div>
  );
}

export function AvailabilitySummary({ changes, redirects, failuresTolerated, superseded }: Api.Availability): VNode {
  // Redirects work exactly if every shard has a quorum.
  const hasQuorum = redirects === 'available';
  const [changesTone, changesValue, changesDetail] = changeVerdicts[changes];
  const isFull = hasQuorum && changes !== 'available';
  const cause = superseded === true ? supersededText : isFull ? fullText : changesDetail;
  const tolerance: Verdict =
    failuresTolerated > 0
      ? ['good', plural(failuresTolerated, 'node'), 'Everything keeps working if that many fail.']
      : hasQuorum
        ? ['warn', 'None', 'If a node fails, changes can stop.']
        : ['bad', 'None', 'Too many nodes have failed already.'];
  const verdicts = {
    Redirects: redirectVerdicts[redirects],
    Changes: [changesTone, changesValue, cause] as const,
    'Failures tolerated': tolerance,
  };
  return (
    <div class="availability">
      {Object.entries(verdicts).map(([label, [tone, value, detail]]) => (
        <section key={label} class="card" aria-label={label}>
          <span class={`verdict ${tone}`}>
            <Icon name={tone === 'good' ? 'check' : 'alert'} />
          </span>
          <div>
            <h2>{label}</h2>
            <strong>{value}</strong>
            <small>{detail}</small>
          </div>
        </section>
      ))}
    </div>
  );
}
