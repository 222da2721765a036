// SPDX-License-Identifier: Apache-2.0
import { defaultDomain, splitCode } from '@shortlink/client/codes.ts';
import type { ComponentChildren, VNode } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { shortUrl, withoutScheme } from '../addresses/short-url.ts';
import { Disclosure } from '../ui/disclosure.tsx';
import { Field } from '../ui/field.tsx';
import type { FieldProps } from '../ui/field.tsx';
import { Notice } from '../ui/states.tsx';
import { isGoLinkDomain } from './go-link-domains.ts';
import { pathExample } from './path-example.ts';

interface PathProps {
  readonly bind: (name: 'url' | 'forwardPath' | 'urlTemplate') => FieldProps;
  /** The full code that the example shows. */
  readonly code: string;
  /** The checkbox for `forwardPath`. */
  readonly children: ComponentChildren;
}

/** Enter in the example must not submit the surrounding form. */
function ignoreEnter(event: KeyboardEvent): void {
  if (event.key === 'Enter') event.preventDefault();
}

/** The options for a path after the code, with a live example. They appear on a go-link domain, or if they are set. */
export function PathFields({ bind, code, children }: PathProps): VNode | null {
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
