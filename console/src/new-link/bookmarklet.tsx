// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { Button } from '../ui/button.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { Notice } from '../ui/states.tsx';

/** Explains how to shorten the page that someone is reading, on a computer and on a phone. */
export function ShortenAnywhere(): VNode {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button variant="quiet" icon="open" onClick={() => setOpen(true)}>
        Shorten from any page
      </Button>
      {isOpen && (
        <Dialog title="Shorten from any page" onClose={() => setOpen(false)}>
          <Bookmarklet />
          <p>
            <strong>On Android,</strong> open this console in Chrome, and install it with{' '}
            <strong>Add to Home screen</strong> in the menu. Then choose <strong>Share</strong> and{' '}
            <strong>Shortlink</strong> in any app.
          </p>
          {!isSecureContext && <Notice tone="warn">The console can be installed only from an HTTPS address.</Notice>}
          <p class="muted">Both open the form with the page’s URL. The link is created when you select Shorten.</p>
        </Dialog>
      )}
    </>
  );
}

function Bookmarklet(): VNode {
  const [isClicked, setClicked] = useState(false);
  const target = JSON.stringify(`${location.origin}${location.pathname}#/?`);
  // 128 UTF-16 code units always fit in the 512 bytes of a title.
  const script = `void open(${target}+new URLSearchParams({url:location.href,title:document.title.slice(0,128)}),'_blank','noopener')`;
  const explain = (event: Event): void => {
    event.preventDefault();
    setClicked(true);
  };
  return (
    <>
      <p class="bookmarklet">
        <strong>On a computer,</strong> drag the bookmarklet{' '}
        <a href={`javascript:${encodeURIComponent(script)}`} onClick={explain}>
          Shorten this page
        </a>{' '}
        to your bookmarks bar.
      </p>
      {isClicked && (
        <Notice tone="warn">Drag the link instead of selecting it, and then use it on another page.</Notice>
      )}
    </>
  );
}
