// SPDX-License-Identifier: Apache-2.0
// Ends an A/B test from the statistics of its link.
import type { Api } from '@shortlink/client';
import { firstVariantOf } from '@shortlink/client/ab-tests.gen.ts';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { saveLink } from '../link/link-actions.ts';
import { untagged } from '../link/utm.ts';
import { variantsOf, withVariantTag } from '../link/variants.ts';
import { refreshQueries } from '../state/use-query.ts';
import { Button } from '../ui/button.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { Select } from '../ui/select.tsx';
import { filters } from './filters.ts';

export function EndTestButton({ link }: { readonly link: Api.Link }): VNode {
  // The dialog keeps the version that it opened with, so that saving fails if someone has changed the test.
  const [opened, setOpened] = useState<Api.Link>();
  return (
    <>
      <Button onClick={() => setOpened(link)}>End A/B test</Button>
      {opened && <EndTestDialog link={opened} onClose={() => setOpened(undefined)} />}
    </>
  );
}

function EndTestDialog({ link, onClose }: { readonly link: Api.Link; readonly onClose: () => void }): VNode {
  const { rules = [] } = link;
  const [winner, setWinner] = useState(link.url);
  const options = variantsOf(link).map(
    ({ name, url }) => [url, `${name}: ${filters.destination.labelOf(untagged(url))}`] as const,
  );
  const run = async (): Promise<void> => {
    await saveLink(link, { url: withVariantTag(winner, undefined), rules: rules.slice(0, firstVariantOf(rules)) });
    refreshQueries();
  };
  return (
    <Dialog title="End the A/B test" action={{ label: 'End test', run }} onClose={onClose}>
      <Select label="Winner" value={winner} options={options} onChange={setWinner} />
      <p>The winner becomes the link’s destination, and the other variants stop receiving visitors.</p>
    </Dialog>
  );
}
