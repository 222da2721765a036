// SPDX-License-Identifier: Apache-2.0
// Sets UTM values in the destinations of the selected links. A field that is not edited keeps each link's own value.
import { isAliasUrl } from '@shortlink/client/link-aliases.gen.ts';
import { editOf } from '@shortlink/client/replace-destinations.ts';
import type { VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { withUtmChanges } from '../link/campaign.ts';
import { UtmInputs } from '../link/utm-fields.tsx';
import { usePresets } from '../link/utm-presets.tsx';
import { utmNames, utmValuesOf } from '../link/utm.ts';
import type { UtmName, UtmValues } from '../link/utm.ts';
import { plural } from '../text/format.ts';
import { Dialog } from '../ui/dialog.tsx';
import { Menu } from '../ui/menu.tsx';
import { editAction, EditExamples } from './destination-edits.tsx';
import type { EditDialogProps } from './destination-edits.tsx';

export function CampaignDialog({ links, onClose, children }: EditDialogProps): VNode {
  const presets = usePresets();
  const [changes, setChanges] = useState<UtmValues>({});
  const targets = useMemo(() => links.filter(({ url }) => !isAliasUrl(url)), [links]);
  const stored = useMemo(() => targets.map(({ url }) => utmValuesOf(url)), [targets]);
  const edits = useMemo(
    () => targets.flatMap((link) => editOf(link, withUtmChanges(link, changes)) ?? []),
    [targets, changes],
  );
  const differs = (name: UtmName): boolean => stored.some((one) => one[name] !== stored[0]?.[name]);
  const fieldOf = (name: UtmName) =>
    differs(name)
      ? { value: changes[name] ?? '', placeholder: 'Differs by link' }
      : { value: changes[name] ?? stored[0]?.[name] ?? '' };
  const change = (name: UtmName, text: string): void =>
    setChanges({ ...changes, [name]: text.trim() === '' && differs(name) ? undefined : text });
  const apply = (preset: UtmValues): void =>
    setChanges(Object.fromEntries(utmNames.map((name) => [name, preset[name] ?? changes[name]])));
  return (
    <Dialog title={`Campaign of ${plural(links.length, 'link')}`} action={editAction(links, edits)} onClose={onClose}>
      <UtmInputs presets={presets} fieldOf={fieldOf} onChange={change} />
      {presets.length > 0 && (
        <div>
          <Menu label="Apply a preset" items={presets.map((one) => ({ label: one.name, onSelect: () => apply(one) }))}>
            Apply a preset
          </Menu>
        </div>
      )}
      <small>
        Only the values that you edit change, in every destination. Past clicks keep their campaign.
        {targets.length < links.length && ' Aliases follow their targets.'}
      </small>
      {edits.length > 0 && <EditExamples edits={edits} />}
      {children}
    </Dialog>
  );
}
