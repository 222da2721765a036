// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useId } from 'preact/hooks';
import { capitalize } from '../text/format.ts';
import { splitUrls } from '../text/typed-urls.ts';
import { Field } from '../ui/field.tsx';
import { withTypedCampaign, withUtmValue, withUtmValues } from './campaign.ts';
import type { Destinations } from './campaign.ts';
import { recentValues } from './recent-utm.ts';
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
  const { url, utm } = withTypedCampaign(draft);
  const values = utmValuesOf(utm);
  const own = splitUrls(url).map(utmValuesOf);
  const fieldOf = (name: UtmName): UtmField => {
    if (byChannel.includes(name)) return { value: '', placeholder: 'By channel', readOnly: true };
    if (own.some((one) => name in one && one[name] !== values[name]))
      return { value: '', placeholder: 'Differs by URL', readOnly };
    return { value: values[name] ?? '', readOnly };
  };
  return (
    <>
      <UtmInputs
        presets={presets}
        fieldOf={fieldOf}
        onChange={(name, text) => onChange(withUtmValue(draft, name, text))}
      />
      <div class="actions utm-actions">
        <small class="grow">Added to every destination, including rules and the fallback URL.</small>
        {!readOnly && (
          <PresetMenu presets={presets} campaign={utm} onApply={(preset) => onChange(withUtmValues(draft, preset))} />
        )}
      </div>
    </>
  );
}

interface UtmField {
  readonly value: string;
  readonly placeholder?: string;
  readonly readOnly?: boolean;
}

interface InputsProps {
  readonly presets: readonly Api.UtmPreset[];
  readonly fieldOf: (name: UtmName) => UtmField;
  readonly onChange: (name: UtmName, text: string) => void;
}

/** A field for each parameter, which suggests the values of presets and recent links. */
export function UtmInputs({ presets, fieldOf, onChange }: InputsProps): VNode {
  const id = useId();
  return (
    <div class="field-grid utm" role="group" aria-label="UTM values">
      {utmNames.map((name) => {
        const known = new Set([...recentValues(name), ...presets.flatMap((preset) => preset[name] ?? [])]);
        return (
          <Field
            key={name}
            label={capitalize(name)}
            list={`${id}-${name}`}
            placeholder={`e.g. ${examples[name]}`}
            {...fieldOf(name)}
            onChange={(text) => onChange(name, text)}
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
  );
}
