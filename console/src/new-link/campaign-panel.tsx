// SPDX-License-Identifier: Apache-2.0
// The UTM values of the form for new links, and the channels that each get a link.
import type { VNode } from 'preact';
import { UtmFields } from '../link/utm-fields.tsx';
import { usePresets, withoutRepeatedNames } from '../link/utm-presets.tsx';
import { Icon } from '../ui/icon.tsx';
import { standardChannels } from './channels.ts';
import type { Channel } from './channels.ts';
import type { NewLinkForm } from './use-new-link.ts';

export function CampaignPanel({ form: { typed, change } }: { readonly form: NewLinkForm }): VNode {
  const { channels } = typed;
  const presets = usePresets();
  // A chosen channel stays available even if someone deletes its preset.
  const offered = withoutRepeatedNames([...presets.filter(({ source }) => source), ...standardChannels, ...channels]);
  const isChosen = ({ name }: Channel): boolean => channels.some((one) => one.name === name);
  const toggle = (channel: Channel): void => {
    const others = channels.filter(({ name }) => name !== channel.name);
    change({ ...typed, channels: isChosen(channel) ? others : [...others, channel] });
  };
  const byChannel = (['source', 'medium'] as const).filter(
    (name) => channels.length > 0 && channels.every((channel) => channel[name]),
  );
  return (
    <div class="shorten-panel stack">
      <div class="field" role="group" aria-label="Channels">
        <span class="label">
          Channels <span class="muted">Each one gets its own link.</span>
        </span>
        <div class="chips">
          {offered.map((channel) => (
            <button
              key={channel.name}
              type="button"
              class="chip"
              title={[channel.source, channel.medium].filter(Boolean).join(' / ')}
              aria-pressed={isChosen(channel)}
              onClick={() => toggle(channel)}
            >
              <Icon name={isChosen(channel) ? 'check' : 'plus'} />
              <bdi class="truncate">{channel.name}</bdi>
            </button>
          ))}
        </div>
      </div>
      <UtmFields draft={typed} onChange={change} presets={presets} byChannel={byChannel} />
    </div>
  );
}
