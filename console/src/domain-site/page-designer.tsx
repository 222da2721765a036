// SPDX-License-Identifier: Apache-2.0
// The brand and the texts of a domain, beside a preview that the node renders.
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { imageOf, logoPixels } from '../qr/qr-image.ts';
import { api } from '../state/api.ts';
import { Button } from '../ui/button.tsx';
import { ColorField } from '../ui/color-field.tsx';
import { Field } from '../ui/field.tsx';
import { LogoField } from '../ui/logo-field.tsx';
import { Select } from '../ui/select.tsx';
import { ErrorNotice } from '../ui/states.tsx';
import { PagePreview } from './page-preview.tsx';
import { languagesOf, requestOf, textOf, withText } from './site-draft.ts';
import type { SiteDraft } from './site-draft.ts';

type PageName = Api.VisitorPageRequest['page'];

const pages: readonly (readonly [PageName, string])[] = [
  ['askPassword', 'Password'],
  ['wrongPassword', 'Wrong password'],
  ['tooManyAttempts', 'Too many attempts'],
  ['confirm', 'Confirmation'],
  ['notFound', 'Not found'],
  ['scheduled', 'Scheduled'],
  ['expired', 'Expired'],
  ['usedUp', 'Used up'],
  ['deleted', 'Deleted'],
  ['blocked', 'Blocked'],
  ['unavailable', 'Unavailable'],
  ['rateLimited', 'Too many requests'],
  ['badRequest', 'Invalid address'],
  ['preview', 'Link preview'],
  ['previewSeveral', 'Link preview with rules'],
  ['goLinks', 'Go links'],
  ['unknownGoLink', 'Unknown go link'],
];
/** Every other text is a heading or a message. */
const textLabels: Readonly<Record<string, string>> = {
  askSender: 'Advice',
  password: 'Field label',
  continue: 'Button',
  retry: 'Button',
  browse: 'Button',
  create: 'Create button',
  search: 'Search button',
  contact: 'Contact link',
  contactUs: 'Contact link',
};
const typingPauseMs = 250;

interface LanguageFieldProps {
  /** The languages in which the domain has texts. */
  readonly used: readonly string[];
  readonly value: string;
  readonly onChange: (language: string) => void;
}

const suggested =
  'ar cs da de el en es fa fi fr he hi hu id it ja ko nb nl pl pt ro ru sv th tr uk ur vi zh-Hans zh-Hant'.split(' ');
const names = new Intl.DisplayNames('en', { type: 'language' });

const smallFileBytes = 8192;
const scaledMaxLength = 65_536;
const fileMaxBytes = 20 * 2 ** 20;

export function PageDesigner({ site, change }: SiteDraft): VNode {
  const { organization = '', logo = '', accentColor = '', contactUrl = '', texts = '' } = site;
  const [page, setPage] = useState<PageName>('askPassword');
  const [language, setLanguage] = useState('en');
  const { preview, error } = usePreview({
    page,
    language,
    site: { organization, logo, accentColor, contactUrl, texts },
  });
  return (
    <div class="page-designer">
      <div class="stack">
        <div class="page-designer-pair">
          <Field label="Organization" value={organization} onChange={(text) => change({ organization: text })} />
          <Field
            label="Contact"
            placeholder="Email address or URL"
            value={contactUrl}
            onChange={(text) => change({ contactUrl: text })}
          />
          <LogoField read={logoUrlOf} hasLogo={logo !== ''} onChange={(url) => change({ logo: url })} />
          <div class="page-designer-color">
            <ColorField
              label="Color"
              value={accentColor || (preview?.accentColor ?? '#000000')}
              onChange={(color) => change({ accentColor: color })}
            />
            {accentColor !== '' && (
              <Button icon="undo" label="Reset color" onClick={() => change({ accentColor: '' })} />
            )}
          </div>
        </div>
        <div class="page-designer-pair">
          <Select label="Page" options={pages} value={page} onChange={setPage} />
          <LanguageField used={languagesOf(texts)} value={language} onChange={setLanguage} />
        </div>
        {preview?.texts.map(({ name, text }) => (
          <Field
            key={name}
            label={textLabels[name] ?? (name.endsWith('Title') ? 'Heading' : 'Message')}
            placeholder={text}
            value={textOf(texts, `${language}.${name}`)}
            onChange={(typed) => change({ texts: withText(texts, `${language}.${name}`, typed) })}
          />
        ))}
      </div>
      <div class="page-designer-result">
        <PagePreview html={preview?.html ?? ''} />
        <ErrorNotice error={error} />
        <small>
          The brand appears on these pages, on shared reports and in QR codes. Visitors get the language of their
          browser, with English for missing texts.
        </small>
      </div>
    </div>
  );
}

interface PreviewState {
  /** The last page that could be rendered. */
  readonly preview?: Api.VisitorPage;
  readonly error?: unknown;
}

function usePreview(request: Api.VisitorPageRequest): PreviewState {
  const [state, setState] = useState<PreviewState>({});
  useEffect(() => {
    const controller = new AbortController();
    const { signal } = controller;
    const load = async (): Promise<void> => {
      try {
        const body = { ...request, site: requestOf(request.site) };
        setState({ preview: await api.previewVisitorPage({ body }, { signal }) });
      } catch (error) {
        if (!signal.aborted) setState((last) => ({ ...last, error }));
      }
    };
    const timer = setTimeout(() => void load(), state.preview === undefined ? 0 : typingPauseMs);
    return () => {
      clearTimeout(timer);
      controller.abort();
    };
  }, [JSON.stringify(request)]);
  return state;
}

/** Offers common languages by name, and any other by its tag. */
function LanguageField({ used, value, onChange }: LanguageFieldProps): VNode {
  const [typed, setTyped] = useState<string>();
  const options = [...new Set([...used, ...suggested])]
    .map((tag) => [tag, `${names.of(tag)}${used.includes(tag) ? ' (edited)' : ''}`] as const)
    .toSorted(([, a], [, b]) => a.localeCompare(b));
  const select = (tag: string): void => {
    setTyped(tag === '' ? value : undefined);
    if (tag !== '') onChange(tag);
  };
  const type = (text: string): void => {
    setTyped(text);
    onChange(tagOf(text) ?? value);
  };
  return (
    <>
      <Select
        label="Language"
        options={[...options, ['', 'Another language…']]}
        value={typed === undefined ? value : ''}
        onChange={select}
      />
      {typed !== undefined && (
        <Field
          label="Language tag"
          hint={names.of(value)}
          error={tagOf(typed) === undefined ? 'Enter a tag such as sw or pt-BR.' : undefined}
          value={typed}
          onChange={type}
        />
      )}
    </>
  );
}

function tagOf(text: string): string | undefined {
  try {
    const { language, baseName } = new Intl.Locale(text.trim().replaceAll('_', '-'));
    return language.length <= 3 ? baseName : undefined;
  } catch {
    return undefined;
  }
}

/** Converts an image file to a data URL that fits the stored limit. Pages and printed QR codes both use it. */
async function logoUrlOf(file: File): Promise<string> {
  if (file.size > fileMaxBytes) throw new Error(`the file ${file.name} is larger than 20 MiB`);
  const image = await imageOf(file).catch(() => {
    throw new Error(`the file ${file.name} is not an SVG, PNG, JPEG or WebP image`);
  });
  if (file.size <= smallFileBytes)
    return `data:${file.type};base64,${btoa(String.fromCodePoint(...new Uint8Array(await file.arrayBuffer())))}`;
  // An SVG image may have no size of its own.
  const ratio = image.naturalWidth / image.naturalHeight || 1;
  const largest = Math.min(
    logoPixels,
    logoPixels / ratio,
    file.type === 'image/svg+xml' ? Infinity : image.naturalHeight,
  );
  for (let height = largest; ; height *= 0.9) {
    const canvas = Object.assign(document.createElement('canvas'), {
      width: Math.ceil(height * ratio),
      height: Math.ceil(height),
    });
    const context = canvas.getContext('2d');
    if (context === null) throw new Error('this browser cannot scale images');
    context.imageSmoothingQuality = 'high';
    context.drawImage(image, 0, 0, canvas.width, canvas.height);
    // A browser that cannot encode WebP returns PNG.
    const url = canvas.toDataURL('image/webp', 0.9);
    if (url.length <= scaledMaxLength) return url;
  }
}
