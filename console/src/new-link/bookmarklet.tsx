// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { Card } from '../ui/layout.tsx';
import { showToast } from '../ui/toasts.ts';

export function Bookmarklet(): VNode {
  const target = JSON.stringify(`${location.origin}${location.pathname}#/?`);
  // 128 UTF-16 code units always fit in the 512 bytes of a title.
  const script = `void open(${target}+new URLSearchParams({url:location.href,title:document.title.slice(0,128)}),'_blank','noopener')`;
  const explain = (event: Event): void => {
    event.preventDefault();
    showToast({ text: 'Drag the link to your bookmarks bar, and then use it on any page.' });
  };
  return (
    <Card title="Bookmarklet">
      <p class="bookmarklet muted">
        To create a link from any page, drag{' '}
        <a href={`javascript:${encodeURIComponent(script)}`} onClick={explain}>
          Shorten this page
        </a>{' '}
        to your bookmarks bar.
      </p>
    </Card>
  );
}
