// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { shownHost } from '../addresses/short-url.ts';
import { ignoresCase } from '../link/go-link-domains.ts';
import type { FieldProps } from '../ui/field.tsx';
import { Icon } from '../ui/icon.tsx';

interface ShortUrlProps {
  readonly domains: readonly Api.Domain[];
  readonly domain: string;
  readonly onDomainChange: (name: string) => void;
  readonly code: FieldProps;
  /** Several links cannot share a custom code. */
  readonly isSeveral: boolean;
}

/** The domain and the code, laid out as the short URL that they form. */
export function ShortUrlField({ domains, domain, onDomainChange, code, isSeveral }: ShortUrlProps): VNode {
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
