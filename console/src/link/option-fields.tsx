// SPDX-License-Identifier: Apache-2.0
// The form fields for the options of a link: start time, fallback, password, visit limit, query forwarding and rules.
import type { Api } from '@shortlink/client';
import { booleanOptionNames, booleanOptions, settableOptionNames } from '@shortlink/client/boolean-options.gen.ts';
import type { VNode } from 'preact';
import { nodeSettings } from '../state/node-settings.ts';
import { plural } from '../text/format.ts';
import { Button } from '../ui/button.tsx';
import { DateTimeField } from '../ui/date-time-field.tsx';
import { Disclosure } from '../ui/disclosure.tsx';
import { Field, FieldNote } from '../ui/field.tsx';
import type { FieldProps } from '../ui/field.tsx';
import { Select } from '../ui/select.tsx';
import { Notice } from '../ui/states.tsx';
import type { OptionField } from './draft.ts';
import { PasswordField } from './password-field.tsx';
import { PathFields } from './path-fields.tsx';
import { rowsOf, rowsText } from './rule-rows.ts';
import type { RuleRow } from './rule-rows.ts';

const maxRules = 20;
const devices = {
  '': 'Any',
  mobile: 'Phone',
  tablet: 'Tablet',
  desktop: 'Desktop',
  ios: 'iOS',
  android: 'Android',
  windows: 'Windows',
  macos: 'macOS',
  linux: 'Linux',
};

interface OptionProps {
  readonly bind: (name: OptionField | 'url') => FieldProps;
  /** The full code, or a placeholder for a generated one. */
  readonly code: string;
  /** The stored link, unless the form creates one. */
  readonly link?: Api.Link;
}

const isAccessField = (name: OptionField): boolean => name !== 'forwardPath' && name !== 'urlTemplate';

/** A section starts expanded if any of its options is set. */
export function OptionFields(props: OptionProps): VNode {
  const { bind, code } = props;
  return (
    <>
      <AccessFields {...props} />
      <PathFields bind={bind} code={code}>
        <BooleanOption {...bind('forwardPath')} hint={booleanOptions.forwardPath.description} />
      </PathFields>
    </>
  );
}

function AccessFields({ bind, link }: OptionProps): VNode {
  const used = link?.maxVisits === undefined ? '' : `${plural(link.usedVisits ?? 0, 'visit')} used so far. `;
  return (
    <Disclosure
      title="Access and routing"
      hint="Password, visit limit, start time and rules"
      startsOpen={settableOptionNames.filter(isAccessField).some((name) => bind(name).value !== '')}
    >
      <div class="field-grid">
        <PasswordField key={link?.revision} {...bind('password')} isStored={link?.hasPassword === true} />
        <Field {...bind('maxVisits')} type="count" hint={`${used}1 makes a one-time link.`} />
      </div>
      <div class="field-grid">
        <DateTimeField {...bind('validFrom')} defaultTime="00:00" hint="Local time. Not found until then." />
        <Field {...bind('expiredUrl')} type="url" hint="Used after the expiry or the last visit." />
      </div>
      <div class="checks">
        {booleanOptionNames.filter(isAccessField).map((name) => (
          <BooleanOption key={name} {...bind(name)} hint={booleanOptions[name].description} />
        ))}
      </div>
      <RuleEditor {...bind('rules')} />
    </Disclosure>
  );
}

function BooleanOption({ label, hint, value, error, readOnly, onChange }: FieldProps): VNode {
  return (
    <label class="check">
      <input
        type="checkbox"
        checked={value !== ''}
        disabled={readOnly}
        onChange={(event) => onChange(event.currentTarget.checked ? 'Yes' : '')}
      />
      <span>
        {label} <span class="muted">{hint}</span>
        <FieldNote error={error} />
      </span>
    </label>
  );
}

function RuleEditor({ label, value, onChange, error, readOnly = false }: FieldProps): VNode {
  const rows = rowsOf(value);
  const setRows = (next: readonly RuleRow[]): void => onChange(rowsText(next));
  return (
    <fieldset class="rules">
      <legend>{label}</legend>
      <small>The first rule that matches a visitor replaces the destination.</small>
      {rows.map((row, i) => {
        const bind = (name: keyof RuleRow): Omit<FieldProps, 'label'> => ({
          value: row[name],
          readOnly,
          onChange: (text) => setRows(rows.with(i, { ...row, [name]: text })),
        });
        // A rule from the API can name several devices.
        const choices = row.devices in devices ? devices : { ...devices, [row.devices]: row.devices };
        return (
          <div class="rule" role="group" aria-label={`Rule ${i + 1}`} key={i}>
            <Select label="Device" options={Object.entries(choices)} {...bind('devices')} />
            <Field label="Languages" placeholder="de, pt-BR" {...bind('languages')} />
            <Field label="Countries" placeholder="AT, CH" {...bind('countries')} />
            <div class="field-with-action">
              <Field label="Redirect to" type="url" {...bind('url')} />
              {!readOnly && (
                <Button icon="close" label={`Remove rule ${i + 1}`} onClick={() => setRows(rows.toSpliced(i, 1))} />
              )}
            </div>
          </div>
        );
      })}
      <FieldNote error={error} />
      {!nodeSettings.hasCountryDatabase && rows.some(({ countries }) => countries.trim() !== '') && (
        <Notice tone="warn">
          Rules with countries never match, because the server has no country database. An administrator can set one
          with <code>redirect.countryFile</code>.
        </Notice>
      )}
      {!readOnly && rows.length < maxRules && (
        <Button
          icon="plus"
          onClick={() => setRows([...rows, { devices: '', languages: '', countries: '', percent: '', url: '' }])}
        >
          Add rule
        </Button>
      )}
    </fieldset>
  );
}
