// SPDX-License-Identifier: Apache-2.0
// The form fields for the options of a link: start time, fallback, password, visit limit, query forwarding and rules.
import type { Api } from '@shortlink/client';
import { booleanOptionNames, booleanOptions, settableOptionNames } from '@shortlink/client/boolean-options.gen.ts';
import { defaultDomain, splitCode } from '@shortlink/client/codes.ts';
import type { ComponentChildren, VNode } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { shortUrl, withoutScheme } from '../addresses/short-url.ts';
import { plural } from '../text/format.ts';
import { Checkbox } from '../ui/checkbox.tsx';
import { DateTimeField } from '../ui/date-time-field.tsx';
import { Disclosure } from '../ui/disclosure.tsx';
import { Field } from '../ui/field.tsx';
import type { FieldProps } from '../ui/field.tsx';
import { Notice } from '../ui/states.tsx';
import { CardFields } from './card-fields.tsx';
import type { CardField } from './card-fields.tsx';
import type { OptionField } from './draft.ts';
import { isGoLinkDomain } from './go-link-domains.ts';
import { PasswordField } from './password-field.tsx';
import { pathExample } from './path-example.ts';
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

interface PathProps {
  readonly bind: (name: 'url' | 'forwardPath' | 'urlTemplate') => FieldProps;
  /** The full code that the example shows. */
  readonly code: string;
  /** The checkbox for `forwardPath`. */
  readonly children: ComponentChildren;
}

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

/** Enter in the example must not submit the surrounding form. */
function ignoreEnter(event: KeyboardEvent): void {
  if (event.key === 'Enter') event.preventDefault();
}

/** The options for a path after the code, with a live example. They appear on a go-link domain, or if they are set. */
function PathFields({ bind, code, children }: PathProps): VNode | null {
  const [path, setPath] = useState('ABC-1');
  const template = bind('urlTemplate');
  const isOn = bind('forwardPath').value !== '' || template.value.trim() !== '';
  // Clearing the template must not remove the field that has the focus.
  const wasOn = useRef(false);
  wasOn.current ||= isOn;
  if (!wasOn.current && !isGoLinkDomain(splitCode(code).domain ?? defaultDomain)) return null;
  const example = pathExample({ url: bind('url').value, urlTemplate: template.value }, path);
  return (
    <Disclosure title="Paths and templates" hint="Pass on a path after the code, as in /jira/ABC-1" startsOpen={isOn}>
      {children}
      <Field
        {...template}
        type="url"
        placeholder="https://example.com/browse/{1}"
        hint="Used instead if a path follows the code. {path} is that path, and {1} to {9} are its segments."
      />
      {isOn && splitCode(code).path.includes('/') && (
        <Notice tone="warn">These options have no effect on a code that contains a slash.</Notice>
      )}
      {isOn && (
        <div class="path-example" onKeyDown={ignoreEnter}>
          <Field label="Try a path" value={path} onChange={setPath} />
          <output aria-label="Example">
            <small>{withoutScheme(`${shortUrl(code)}/${path.trim()}`)} leads to</small>
            {'url' in example ? <code>{example.url}</code> : <span class="caution">{example.problem}</span>}
          </output>
        </div>
      )}
    </Disclosure>
  );
}
