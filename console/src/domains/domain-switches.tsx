// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { isGoLinkDomain } from '../link/go-link-domains.ts';
import { Checkbox } from '../ui/checkbox.tsx';

/** Only the switches that the user has changed are sent. */
export type SwitchChanges = Pick<Api.DomainSettings, 'caseInsensitive' | 'previewPage'>;

interface SwitchProps {
  readonly domain: Api.Domain | undefined;
  readonly changes: SwitchChanges;
  readonly onChange: (changes: SwitchChanges) => void;
}

export function DomainSwitches({ domain, changes, onChange }: SwitchProps): VNode {
  const { caseInsensitive = false, previewPage = false } = { ...domain, ...changes };
  const hasGoLinks = domain !== undefined && isGoLinkDomain(domain.name);
  return (
    <div class="checks">
      <Checkbox
        label="Ignore letter case"
        hint={
          hasGoLinks ? 'Always on for go links.' : '/SALE opens /sale. Codes with capitals must still match exactly.'
        }
        checked={caseInsensitive || hasGoLinks}
        readOnly={hasGoLinks}
        onChange={(checked) => onChange({ ...changes, caseInsensitive: checked })}
      />
      <Checkbox
        label="Preview pages"
        hint="/sale+ shows where /sale leads, unless the link is restricted."
        checked={previewPage}
        onChange={(checked) => onChange({ ...changes, previewPage: checked })}
      />
    </div>
  );
}
