// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { joinCode } from '@shortlink/client/codes.ts';
import type { VNode } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import { AttributeFields } from '../link/attribute-fields.tsx';
import { withoutUtmValues, withTypedCampaign } from '../link/campaign.ts';
import { CampaignChips } from '../link/destination.tsx';
import { draftFields } from '../link/draft.ts';
import { LinkExpiryField } from '../link/expiry-field.tsx';
import { OptionFields } from '../link/option-fields.tsx';
import { TagsField } from '../link/tags-field.tsx';
import { utmNames, utmPairsOf } from '../link/utm.ts';
import { useStore } from '../state/store.ts';
import { usePageEvent } from '../state/use-page-event.ts';
import { splitUrls } from '../text/typed-urls.ts';
import { Button } from '../ui/button.tsx';
import { Field, FieldNote } from '../ui/field.tsx';
import { Icon } from '../ui/icon.tsx';
import type { IconName } from '../ui/icon.tsx';
import { ErrorNotice } from '../ui/states.tsx';
import { checkFields } from '../ui/unfinished-input.ts';
import { WrappingInput } from '../ui/wrapping-input.tsx';
import { CampaignPanel } from './campaign-panel.tsx';
import { blank, codeOf, plannedLinks } from './create-links.ts';
import { CreatedLinks } from './created-links.tsx';
import { DuplicateOffer } from './duplicate-offer.tsx';
import { isFormRequested } from './duplicate.ts';
import { LinkPreview } from './link-preview.tsx';
import { RestoreOffer } from './restore-offer.tsx';
import { ReuseOffer } from './reuse-offer.tsx';
import { ShortUrlField } from './short-url-field.tsx';
import { useNewLink } from './use-new-link.ts';
import type { NewLinkForm } from './use-new-link.ts';
import { WordsQuestion } from './words-question.tsx';

const optionNames = draftFields.filter((name) => !['url', 'utm', 'title', 'tags'].includes(name));

/** Focusing a field there opens a keyboard, which covers the list. */
const isTouchScreen = (): boolean => matchMedia('(pointer: coarse)').matches;

/** Creates a link for each URL or channel, and copies the short URLs. Pasting anywhere on the page fills in the form. */
export function ShortenForm({ domains }: { readonly domains: readonly Api.Domain[] }): VNode {
  const [hasUtm, setUtm] = useState(false);
  const [hasOptions, setOptions] = useState(false);
  // A narrow display shows only the URL until the user turns to the form.
  const [isTouched, setTouched] = useState(false);
  const form = useNewLink(domains, () => {
    for (const set of [setUtm, setOptions, setTouched]) set(false);
    returnFocus(form.ref.current);
  });
  const { values } = form;
  const isRequested = useStore(isFormRequested);
  useLayoutEffect(() => {
    if (optionNames.some((name) => name === form.invalidField)) setOptions(true);
  }, [form.invalidField]);
  useLayoutEffect(() => {
    if (!isRequested) return;
    isFormRequested.set(false);
    setOptions(true);
    form.ref.current?.querySelector('textarea')?.focus();
  }, [isRequested]);
  const isOpen = hasUtm || hasOptions;
  return (
    <form
      class="shorten"
      aria-label="New link"
      data-idle={!isTouched && !isOpen && form.typed === blank}
      ref={form.ref}
      onSubmit={form.submit}
    >
      <UrlBar form={form} onTouch={() => setTouched(true)} />
      <div class="shorten-details">
        <CodeField form={form} domains={domains} />
        <Field {...form.bind('title')} placeholder="Title" />
        <TagsField {...form.bind('tags')} defersSuggestions />
        <Toggle
          icon="campaign"
          label="Campaign"
          count={utmPairsOf(withTypedCampaign(values).utm).length + values.channels.length}
          isOn={hasUtm}
          onChange={setUtm}
        />
        <Toggle
          icon="options"
          label="Options"
          count={optionNames.filter((name) => values[name] !== '').length}
          isOn={hasOptions}
          onChange={setOptions}
        />
      </div>
      {isOpen && (
        <div class="shorten-panels">
          {hasUtm && <CampaignPanel form={form} />}
          {hasOptions && <OptionsPanel form={form} />}
          <LinkPreview links={plannedLinks(values)} />
        </div>
      )}
      <WordsQuestion {...form.bind('url')} />
      <ErrorNotice error={form.error} />
      {form.isOwnUrl && <DuplicateOffer form={form} domains={domains} />}
      {!form.isBusy && <ReuseOffer links={plannedLinks(values)} domain={form.domain} />}
      {form.created && <CreatedLinks {...form.created} />}
    </form>
  );
}

/** Prepares for the next URL, unless the user has left the form while it was being submitted. */
function returnFocus(form: HTMLFormElement | null): void {
  if (form?.querySelector(isTouchScreen() ? 'input:focus' : ':focus')) form.querySelector('textarea')?.focus();
}

function CodeField({ form, domains }: { readonly form: NewLinkForm; readonly domains: readonly Api.Domain[] }): VNode {
  const { values, takenCode } = form;
  const code = form.bind('code');
  return (
    <>
      <ShortUrlField
        domains={domains}
        domain={form.domain}
        onDomainChange={form.setDomain}
        code={code}
        isSeveral={splitUrls(values.url).length > 1}
      />
      <div id="code-note" class="code-note">
        {takenCode === undefined ? (
          <FieldNote error={code.error} />
        ) : (
          <RestoreOffer code={takenCode} values={values} error={code.error ?? ''} onRestored={form.onRestored} />
        )}
      </div>
    </>
  );
}

function OptionsPanel({ form: { bind, values, domain } }: { readonly form: NewLinkForm }): VNode {
  return (
    <div class="shorten-panel stack">
      <div class="field-grid">
        <AttributeFields bind={bind} />
        <LinkExpiryField {...bind('expiresAt')} />
      </div>
      <OptionFields bind={bind} code={joinCode(codeOf(values) || 'code', domain)} />
    </div>
  );
}

function UrlBar({ form, onTouch }: { readonly form: NewLinkForm; readonly onTouch: () => void }): VNode {
  const { value, error, onChange } = form.bind('url');
  const { channels } = form.values;
  const urls = splitUrls(value);
  const focus = (options?: FocusOptions): void => form.ref.current?.querySelector('textarea')?.focus(options);
  useLayoutEffect(() => {
    if (!isTouchScreen()) focus({ preventScroll: true });
  }, []);
  usePageEvent('paste', (event) => {
    event.preventDefault();
    onChange(event.clipboardData?.getData('text').trim() ?? '');
    focus();
  });
  return (
    <div class="shorten-bar">
      <Icon name="link" />
      <WrappingInput
        class="autofocused"
        aria-label="Long URL"
        aria-invalid={error !== undefined}
        aria-describedby={error && 'url-note'}
        placeholder="Paste one or more URLs"
        required
        value={value}
        onClick={onTouch}
        onInput={(event) => onChange(event.currentTarget.value)}
      />
      <Button variant="primary" isBusy={form.isBusy}>
        {urls.length > 1
          ? `Shorten ${urls.length} URLs`
          : channels.length > 1
            ? `Create ${channels.length} links`
            : 'Shorten'}
      </Button>
      <Additions form={form} />
      <FieldNote id="url-note" error={error} />
    </div>
  );
}

/** Shows the UTM values even while their fields are hidden. */
function Additions({ form: { values, typed, change } }: { readonly form: NewLinkForm }): VNode {
  const { channels } = values;
  const { utm } = withoutUtmValues(values, channels.length > 0 ? ['source', 'medium'] : []);
  const clear = (): void => change(withoutUtmValues(typed, utmNames));
  return (
    <div class="badges">
      <CampaignChips url={utm} />
      {utm !== '' && <Button variant="quiet" icon="close" label="Remove the UTM values" onClick={clear} />}
    </div>
  );
}

interface ToggleProps {
  readonly icon: IconName;
  readonly label: string;
  /** The number of fields with a value, which apply even while they are hidden. */
  readonly count: number;
  readonly isOn: boolean;
  readonly onChange: (isOn: boolean) => void;
}

function Toggle({ icon, label, count, isOn, onChange }: ToggleProps): VNode {
  return (
    <button
      type="button"
      class="button quiet"
      aria-description={count > 0 ? `${count} set` : undefined}
      aria-expanded={isOn}
      // Closing a panel discards its inputs, and with them any text that is not yet a value.
      onClick={({ currentTarget }) => {
        if (!isOn || checkFields(currentTarget.form?.querySelector('.shorten-panels'))) onChange(!isOn);
      }}
    >
      <Icon name={icon} />
      {label}
      {count > 0 && (
        <span class="count good" aria-hidden="true">
          {count}
        </span>
      )}
    </button>
  );
}
