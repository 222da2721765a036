// SPDX-License-Identifier: Apache-2.0
import { useEffect, useState } from 'preact/hooks';
import { api } from '../state/api.ts';

/** Counts once instead of polling, because a count can scan the cluster. Undefined means unknown. */
export function useLinkCount(domain: string): number | undefined {
  const [count, setCount] = useState<number>();
  useEffect(() => {
    api.getDomainUsage({ domain }).then(
      ({ links }) => setCount(links),
      () => setCount(undefined),
    );
  }, [domain]);
  return count;
}
