// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { joinCode } from '@shortlink/client/codes.ts';
import type { VNode } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import { shownHost } from '../addresses/short-url.ts';
import { AttributeFields } from '../link/attribute-fields.tsx';
import { withoutUtmValues, withTypedCampaign } from '../link/campaign.ts';
import { CampaignChips } from '../link/destination.tsx';
import { draftFields } from '../link/draft.ts';
import { LinkExpiryField } from '../link/expiry-field.tsx';
import { ignoresCase } from '../link/go-link-domains.ts';
import { OptionFields } from '../link/option-fields.tsx';
import { TagsField } from '../link/tags-field.tsx';
import { utmNames, utmPairsOf } from '../link/utm.ts';
import { useStore } from '../state/store.ts';
import { usePageEvent } from '../state/use-page-event.ts';
import { plural } from '../text/format.ts';
import { findUrls, splitUrls, wordsAfter } from '../text/typed-urls.ts';
import { Button } from '../ui/button.tsx';
import { Field, FieldNote } from '../ui/field.tsx';
import type { FieldProps } from '../ui/field.tsx';
import { Icon } from '../ui/icon.tsx';
import type { IconName } from '../ui/icon.tsx';
import { ErrorNotice, Notice } from '../ui/states.tsx';
import { checkFields } from '../ui/unfinished-input.ts';
import { WrappingInput } from '../ui/wrapping-input.tsx';
import { CampaignPanel } from './campaign-panel.tsx';
import { blank, codeOf, plannedLinks } from './create-links.ts';
import type { Planned } from './create-links.ts';
import { CreatedLinks } from './created-links.tsx';
import { DuplicateOffer } from './duplicate-offer.tsx';
import { isFormRequested } from './duplicate.ts';
import { RestoreOffer } from './restore-offer.tsx';
import { ReuseOffer } from './reuse-offer.tsx';
import { useNewLink } from './use-new-link.ts';
import type { NewLinkForm } from './use-new-link.ts';

const optionNames = draftFields.filter((name) => !['url', 'utm', 'title', 'tags'].includes(name));

/** Focusing a field there opens a keyboard, which covers the list. */
const isTouchScreen = (): boolean => matchMedia('(pointer: coarse)').matches;

const shownMax = 8;

interface ShortUrlProps {
  readonly domains: readonly Api.Domain[];
  readonly domain: string;
  readonly onDomainChange: (name: string) => void;
  readonly code: FieldProps;
  /** Several links cannot share a custom code. */
  readonly isSeveral: boolean;
}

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

/** Lists the codes that the channels derive from a custom code. */
function LinkPreview({ links }: { readonly links: readonly Planned[] }): VNode | null {
  const codes = links.filter(({ code, channels }) => code !== '' && channels.length > 0).map(({ code }) => code);
  if (codes.length === 0) return null;
  return (
    <div class="link-preview badges" role="group" aria-label="Preview">
      <small>Creates</small>
      {codes.slice(0, shownMax).map((code) => (
        <bdi key={code} class="badge">
          /{code}
        </bdi>
      ))}
      {codes.length > shownMax && <small>and {plural(codes.length - shownMax, 'other')}</small>}
    </div>
  );
}

/** The domain and the code, laid out as the short URL that they form. */
function ShortUrlField({ domains, domain, onDomainChange, code, isSeveral }: ShortUrlProps): VNode {
  return (
    <div class="short-url" role="group" aria-label="Short URL">
      <div class="short-url-host">
        <span class="truncate">{shownHost(domain)}</span>
        {domains.length > 1 && (
          <>
            <Icon name="down" />
            <select aria-label="Domain" value={domain} onChange={(event) => onDomainChange(event.currentTarget.value)}>
              {domains.map(({ name }) => (
                <option key={name} value={name}>
                  {shownHost(name)}
                </option>
              ))}
            </select>
          </>
        )}
      </div>
      <span class="muted">/</span>
      <input
        type="text"
        class={ignoresCase(domains, domain) ? 'lower-case' : undefined}
        aria-label="Custom code"
        aria-invalid={code.error !== undefined}
        aria-describedby="code-note"
        placeholder={isSeveral ? 'random codes' : 'optional code'}
        autocomplete="off"
        autocapitalize="off"
        spellcheck={false}
        value={code.value}
        onInput={(event) => code.onChange(event.currentTarget.value)}
      />
    </div>
  );
}

/** Asks whether the words after a URL are part of it. The URL is rejected until the user has answered. */
function WordsQuestion({ value, onChange }: FieldProps): VNode | null {
  const urls = splitUrls(value);
  const url = urls.find((one) => wordsAfter(one) !== undefined);
  if (url === undefined) return null;
  const answer = (meant: string): void => onChange(urls.map((one) => (one === url ? meant : one)).join('\n'));
  const [firstWord = ''] = url.split(/\s/);
  return (
    <Notice
      tone="warn"
      action={
        <>
          <Button onClick={() => answer(findUrls(url)[0] ?? firstWord)}>No, leave it out</Button>
          <Button onClick={() => answer(url.replaceAll(/\s/g, encodeURI))}>Yes, keep it</Button>
        </>
      }
    >
      Is “<bdi>{wordsAfter(url)}</bdi>” part of the URL?
    </Notice>
  );
}
