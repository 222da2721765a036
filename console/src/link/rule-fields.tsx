// SPDX-License-Identifier: Apache-2.0
// The editor of a link's redirect rules.
import type { VNode } from 'preact';
import { nodeSettings } from '../state/node-settings.ts';
import { Button } from '../ui/button.tsx';
import { Disclosure } from '../ui/disclosure.tsx';
import { Field, FieldNote } from '../ui/field.tsx';
import type { FieldProps } from '../ui/field.tsx';
import { Select } from '../ui/select.tsx';
import { Notice } from '../ui/states.tsx';
import { blankRow, maxRules, partsOf, rowsText } from './rule-rows.ts';
import type { RuleRow } from './rule-rows.ts';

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

/** `children` edit the variants of an A/B test, which follow the other rules. */
export function RuleFields({ label, value, onChange, error, readOnly = false, children }: FieldProps): VNode {
  const { rules: rows, variants } = partsOf(value);
  const setRows = (next: readonly RuleRow[]): void => onChange(rowsText([...next, ...variants]));
  return (
    <Disclosure
      title="Rules and A/B tests"
      hint="Route by device, language or country, or split the visitors"
      startsOpen={value !== ''}
    >
      <div class="rules" role="group" aria-label={label}>
        {rows.length > 0 && (
          <small>
            The first rule that matches a visitor replaces the destination. A rule with a share takes only that part of
            its visitors, and the others continue to the next rule.
          </small>
        )}
        {rows.map((row, i) => {
          const bind = (name: Exclude<keyof RuleRow, 'share'>): Omit<FieldProps, 'label'> => ({
            value: row[name],
            readOnly,
            onChange: (text) => setRows(rows.with(i, { ...row, [name]: text })),
          });
          // A rule from the API can name several devices.
          const choices = row.devices in devices ? devices : { ...devices, [row.devices]: row.devices };
          return (
            <div class="rule" role="group" aria-label={`Rule ${i + 1}`} key={i}>
              <Select label="Device" options={Object.entries(choices)} {...bind('devices')} />
              <Field label="Languages" placeholder="e.g. de, pt-BR" {...bind('languages')} />
              <Field label="Countries" placeholder="e.g. AT, CH" {...bind('countries')} />
              <Field label="Share (%)" type="count" max={100} placeholder="100" {...bind('percent')} />
              <div class="field-with-action">
                <Field label="Redirect to" type="url" {...bind('url')} />
                {!readOnly && (
                  <Button icon="close" label={`Remove rule ${i + 1}`} onClick={() => setRows(rows.toSpliced(i, 1))} />
                )}
              </div>
            </div>
          );
        })}
        {!nodeSettings.hasCountryDatabase && rows.some(({ countries }) => countries.trim() !== '') && (
          <Notice tone="warn">
            Rules with countries never match, because the server has no country database. An administrator can set one
            with <code>redirect.countryFile</code>, or use a CDN’s with <code>redirect.countryHeader</code> and{' '}
            <code>redirect.trustedProxies</code>.
          </Notice>
        )}
        {!readOnly && rows.length + variants.length < maxRules && (
          <div class="badges">
            <Button icon="plus" onClick={() => setRows([...rows, blankRow])}>
              Add rule
            </Button>
          </div>
        )}
        {children}
        <FieldNote error={error} />
      </div>
    </Disclosure>
  );
}
