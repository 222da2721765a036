// SPDX-License-Identifier: Apache-2.0
// The form fields for the options of a link: start time, fallback, password, visit limit, query forwarding and rules.
import type { Api } from '@shortlink/client';
import { booleanOptionNames, booleanOptions, settableOptionNames } from '@shortlink/client/boolean-options.gen.ts';
import type { VNode } from 'preact';
import { plural } from '../text/format.ts';
import { Checkbox } from '../ui/checkbox.tsx';
import { DateTimeField } from '../ui/date-time-field.tsx';
import { Disclosure } from '../ui/disclosure.tsx';
import { Field } from '../ui/field.tsx';
import type { FieldProps } from '../ui/field.tsx';
import { CardFields } from './card-fields.tsx';
import type { CardField } from './card-fields.tsx';
import type { OptionField } from './draft.ts';
import { PasswordField } from './password-field.tsx';
import { PathFields } from './path-fields.tsx';
import { RuleFields } from './rule-fields.tsx';
import { StatusField } from './status-field.tsx';
import { VariantFields } from './variant-fields.tsx';
import { variantsOf } from './variants.ts';

interface OptionProps {
  readonly bind: (name: OptionField | CardField | 'url' | 'utm' | 'externalId') => FieldProps;
  /** The full code, or a placeholder for a generated one. */
  readonly code: string;
  /** The stored link, unless the form creates one. */
  readonly link?: Api.Link;
}

const isAccessField = (name: OptionField): boolean =>
  !['forwardPath', 'urlTemplate', 'rules', 'reportClicks'].includes(name);

/** A section starts expanded if any of its options is set. */
export function OptionFields(props: OptionProps): VNode {
  const { bind, code, link } = props;
  return (
    <>
      <RuleFields {...bind('rules')}>
        <VariantFields bind={bind} canEnd={link !== undefined && variantsOf(link).length > 0} />
      </RuleFields>
      <AccessFields {...props} />
      <CardFields bind={bind} code={code} />
      <PathFields bind={bind} code={code}>
        <BooleanOption {...bind('forwardPath')} hint={booleanOptions.forwardPath.description} />
      </PathFields>
      <IntegrationFields {...props} />
    </>
  );
}

function AccessFields({ bind, link }: OptionProps): VNode {
  const used = link?.maxVisits && link.usedVisits ? `${plural(link.usedVisits, 'visit')} used so far. ` : '';
  return (
    <Disclosure
      title="Access and schedule"
      hint="Password, visit limit, start time, fallback URL and redirect status"
      startsOpen={settableOptionNames.filter(isAccessField).some((name) => bind(name).value !== '')}
    >
      <div class="field-grid">
        <PasswordField key={link?.revision} {...bind('password')} isStored={link?.hasPassword === true} />
        <Field {...bind('maxVisits')} type="count" hint={`${used}1 makes a one-time link.`} />
      </div>
      <div class="field-grid">
        <DateTimeField {...bind('validFrom')} defaultTime="00:00" hint="Local time. It does not redirect before." />
        <Field {...bind('expiredUrl')} type="url" hint="Used after the expiry or the last visit." />
      </div>
      <div class="checks">
        {booleanOptionNames.filter(isAccessField).map((name) => (
          <BooleanOption key={name} {...bind(name)} hint={booleanOptions[name].description} />
        ))}
      </div>
      <div class="field-grid">
        <StatusField {...bind('redirectStatus')} />
      </div>
    </Disclosure>
  );
}

function IntegrationFields({ bind }: OptionProps): VNode {
  const externalId = bind('externalId');
  const reportClicks = bind('reportClicks');
  return (
    <Disclosure
      title="Integration"
      hint="Your own ID, and events for clicks"
      startsOpen={externalId.value !== '' || reportClicks.value !== ''}
    >
      <Field {...externalId} hint="The ID of a record in your application, such as an order. Case-sensitive." />
      <div class="checks">
        <BooleanOption {...reportClicks} hint={booleanOptions.reportClicks.description} />
      </div>
    </Disclosure>
  );
}

function BooleanOption({ value, onChange, ...field }: FieldProps): VNode {
  return <Checkbox {...field} checked={value !== ''} onChange={(checked) => onChange(checked ? 'Yes' : '')} />;
}
