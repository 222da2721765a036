// SPDX-License-Identifier: Apache-2.0
// The fields of a link's social card, with a preview. The console loads nothing from other hosts, so the preview links
// to the image instead of showing it.
import type { VNode } from 'preact';
import { shortUrl } from '../addresses/short-url.ts';
import { withScheme } from '../text/typed-urls.ts';
import { Disclosure } from '../ui/disclosure.tsx';
import { Field } from '../ui/field.tsx';
import type { FieldProps } from '../ui/field.tsx';

export const cardFieldNames = ['cardTitle', 'cardDescription', 'cardImageUrl'] as const;
export type CardField = (typeof cardFieldNames)[number];

interface CardProps {
  readonly bind: (name: CardField | 'url') => FieldProps;
  /** The full code, or a placeholder for a generated one. */
  readonly code: string;
}

function webUrlOf(text: string): URL | undefined {
  return /^https?:\/\//i.test(text) && URL.canParse(text) ? new URL(text) : undefined;
}

export function CardFields(props: CardProps): VNode {
  const { bind } = props;
  const hasCard = cardFieldNames.some((name) => bind(name).value.trim() !== '');
  return (
    <Disclosure title="Social card" hint="What chat and social apps show for the link" startsOpen={hasCard}>
      <div class="field-grid">
        <div class="stack">
          <Field {...bind('cardTitle')} hint="The card is public, even if the link has a password." />
          <Field {...bind('cardDescription')} />
          <Field {...bind('cardImageUrl')} type="url" hint="An image that you host, ideally 1200 by 630 pixels." />
        </div>
        {hasCard ? <CardPreview {...props} /> : <p class="muted">Without a card, apps show that of the destination.</p>}
      </div>
    </Disclosure>
  );
}

function CardPreview({ bind, code }: CardProps): VNode {
  const [title, description, imageUrl = ''] = cardFieldNames.map((name) => bind(name).value.trim());
  const image = webUrlOf(imageUrl);
  // The node gives a card without a title the host of the destination.
  const shownTitle = title || webUrlOf(withScheme(bind('url').value.trim()))?.hostname;
  return (
    <figure class="social-card" aria-label="Card preview">
      {image && (
        <div class="social-card-image">
          <a href={image.href} target="_blank" rel="noreferrer">
            Open the image on <span translate={false}>{image.hostname}</span>
          </a>
        </div>
      )}
      <figcaption translate={false}>
        <small class="muted">{webUrlOf(shortUrl(code))?.host}</small>
        {shownTitle && <strong dir="auto">{shownTitle}</strong>}
        {description && <p dir="auto">{description}</p>}
      </figcaption>
    </figure>
  );
}
