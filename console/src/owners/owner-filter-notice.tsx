// SPDX-License-Identifier: Apache-2.0
import { OwnerResolver } from '@shortlink/client/owners.ts';
import type { VNode } from 'preact';
import { usePreview } from '../jobs/preview.tsx';
import { api } from '../state/api.ts';
import { setParam } from '../state/route.ts';
import { Button } from '../ui/button.tsx';
import { Notice } from '../ui/states.tsx';

/** Explains an owner filter that names nobody, or offers the owner that was meant. Its `key` must be the text. */
export function OwnerFilterNotice({ text }: { readonly text: string }): VNode | null {
  const { data } = usePreview(async () => (await new OwnerResolver(api).resolve([text], 'all'))[0]);
  if (data?.problem !== undefined) return <Notice tone="warn">The owner {data.problem}.</Notice>;
  if (data?.label === undefined) return null;
  return (
    <Notice tone="warn" action={<Button onClick={() => setParam('creator', data.creatorId)}>Use this owner</Button>}>
      Did you mean {data.label}?
    </Notice>
  );
}
