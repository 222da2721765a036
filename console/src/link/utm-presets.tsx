// SPDX-License-Identifier: Apache-2.0
// Applies, saves and deletes the UTM presets that the user shares with a team or with everyone.
import type { Api } from '@shortlink/client';
import { withParameter } from '@shortlink/client/url-parameters.ts';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { audienceOf, canShare, sharingTeam } from '../owners/sharing.ts';
import { api } from '../state/api.ts';
import { refreshQueries, useQuery } from '../state/use-query.ts';
import { Button } from '../ui/button.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { Field } from '../ui/field.tsx';
import { Menu } from '../ui/menu.tsx';
import { showToast } from '../ui/toasts.ts';
import { CampaignChips } from './destination.tsx';
import { utmNames, utmValuesOf } from './utm.ts';
import type { UtmValues } from './utm.ts';

/** A team's preset hides one of everyone with the same name. */
export function usePresets(): readonly Api.UtmPreset[] {
  const { presets = [] } = useQuery('presets', async (options) => api.listUtmPresets({}, options)).data ?? {};
  return withoutRepeatedNames(presets);
}

export function withoutRepeatedNames<T extends { readonly name: string }>(all: readonly T[]): readonly T[] {
  return all.filter(({ name }, i) => all.findIndex((other) => other.name.toLowerCase() === name.toLowerCase()) === i);
}

interface MenuProps {
  readonly presets: readonly Api.UtmPreset[];
  /** The values in the form, which can be saved. */
  readonly campaign: string;
  readonly onApply: (values: UtmValues) => void;
}

export function PresetMenu({ presets, campaign, onApply }: MenuProps): VNode {
  const [isManaging, setManaging] = useState(false);
  const items = presets.map((preset) => ({ label: preset.name, onSelect: () => onApply(preset) }));
  return (
    <>
      <Menu label="Apply a preset" items={items}>
        Apply a preset
      </Menu>
      {canShare() && (
        <Button icon={campaign === '' ? 'edit' : 'plus'} onClick={() => setManaging(true)}>
          {campaign === '' ? 'Presets' : 'Save as preset'}
        </Button>
      )}
      {isManaging && <PresetDialog presets={presets} campaign={campaign} onClose={() => setManaging(false)} />}
    </>
  );
}

function PresetDialog({ presets, campaign, onClose }: Omit<MenuProps, 'onApply'> & { onClose: () => void }): VNode {
  const [name, setName] = useState('');
  const audience = audienceOf(sharingTeam());
  const own = presets.filter(({ team }) => team === sharingTeam());
  const isTaken = own.some((preset) => preset.name.toLowerCase() === name.trim().toLowerCase());
  const run = async (): Promise<void> => {
    if (!/[\p{L}\p{N}]/u.test(name)) throw new Error('enter a name with a letter or digit');
    await api.setUtmPreset({ name: name.trim(), body: utmValuesOf(campaign) });
    showToast({ text: `Saved the preset “${name.trim()}” for ${audience}` });
  };
  const action = { label: isTaken ? 'Replace preset' : 'Save preset', run };
  return (
    <Dialog title="Presets" {...(campaign !== '' && { action })} onClose={onClose}>
      <p class="muted">
        Presets are shared with {audience}, and those with a source are offered as channels.
        {campaign === '' && ' To add one, fill in its UTM values first.'}
      </p>
      {campaign !== '' && (
        <Field label="Name" placeholder="e.g. Partner newsletter" required value={name} onChange={setName}>
          <div class="badges">
            <CampaignChips url={campaign} />
          </div>
        </Field>
      )}
      {own.length > 0 && (
        <div class="preset-rows" role="group" aria-label="Saved presets">
          {own.map((preset) => (
            <PresetRow key={preset.name} preset={preset} />
          ))}
        </div>
      )}
    </Dialog>
  );
}

function PresetRow({ preset }: { readonly preset: Api.UtmPreset }): VNode {
  const { name } = preset;
  const remove = async (): Promise<void> => {
    if (!confirm(`Delete the preset “${name}” for ${audienceOf(preset.team)}? Links keep their parameters.`)) return;
    await api.deleteUtmPreset({ name });
    refreshQueries();
  };
  return (
    <div>
      <div class="grow">
        <bdi class="truncate">{name}</bdi>
        <div class="badges">
          <CampaignChips url={utmNames.reduce((url, one) => withParameter(url, `utm_${one}`, preset[one] ?? ''), '')} />
        </div>
      </div>
      <Button variant="quiet" icon="trash" label={`Delete the preset ${name}`} onClick={remove} />
    </div>
  );
}
