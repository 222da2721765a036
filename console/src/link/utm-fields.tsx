// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useId } from 'preact/hooks';
import { capitalize } from '../text/format.ts';
import { Field } from '../ui/field.tsx';
import { withTypedCampaign, withUtmValue, withUtmValues } from './campaign.ts';
import type { Destinations } from './campaign.ts';
import { recentValues } from './recent-utm.ts';
import { splitUrls } from './typed-urls.ts';
import { PresetMenu } from './utm-presets.tsx';
import { utmNames, utmValuesOf } from './utm.ts';
import type { UtmName } from './utm.ts';

const examples = { source: 'newsletter', medium: 'email', campaign: 'spring-sale', term: 'shoes', content: 'banner' };

interface UtmProps<Draft> {
  readonly draft: Draft;
  readonly onChange: (draft: Draft) => void;
  readonly presets: readonly Api.UtmPreset[];
  /** The parameters that the chosen channels set. */
  readonly byChannel?: readonly UtmName[];
  readonly readOnly?: boolean;
}

/** Edits the campaign, which applies to every destination. */
export function UtmFields<Draft extends Destinations>(props: UtmProps<Draft>): VNode {
  const { draft, onChange, presets, byChannel = [], readOnly = false } = props;
  const id = useId();
  const { url, utm } = withTypedCampaign(draft);
  const values = utmValuesOf(utm);
  const own = splitUrls(url).map(utmValuesOf);
  return (
    <>
      <div class="field-grid utm" role="group" aria-label="UTM values">
        {utmNames.map((name) => {
          const differs = own.some((one) => name in one && one[name] !== values[name]);
          const isFixed = byChannel.includes(name);
          const known = new Set([...recentValues(name), ...presets.flatMap((preset) => preset[name] ?? [])]);
          return (
            <Field
              key={name}
              label={capitalize(name)}
              list={`${id}-${name}`}
              value={isFixed || differs ? '' : (values[name] ?? '')}
              placeholder={isFixed ? 'By channel' : differs ? 'Differs by URL' : `e.g. ${examples[name]}`}
              readOnly={readOnly || isFixed}
              onChange={(text) => onChange(withUtmValue(draft, name, text))}
            >
              <datalist id={`${id}-${name}`}>
                {Array.from(known, (value) => (
                  <option key={value} value={value} />
                ))}
              </datalist>
            </Field>
          );
        })}
      </div>
      <div class="actions utm-actions">
        <small class="grow">Added to every destination, including rules and the fallback URL.</small>
        {!readOnly && (
          <PresetMenu presets={presets} campaign={utm} onApply={(preset) => onChange(withUtmValues(draft, preset))} />
        )}
      </div>
    </>
  );
}
