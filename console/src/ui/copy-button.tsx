// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { Button } from './button.tsx';

const confirmMs = 2000;

/** Returns whether the browser allowed the copy. */
export async function copyText(text: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    // The Clipboard API is unavailable over plain HTTP, which is common on internal networks.
    const provide = (event: ClipboardEvent): void => {
      event.clipboardData?.setData('text/plain', text);
      event.preventDefault();
    };
    document.addEventListener('copy', provide);
    const isCopied = document.execCommand('copy');
    document.removeEventListener('copy', provide);
    return isCopied;
  }
}

export async function copyOrThrow(text: string): Promise<void> {
  if (!(await copyText(text))) throw new Error('The browser blocked the clipboard. Select the text to copy it.');
}

interface CopyProps {
  readonly text: string;
  readonly isCompact?: boolean;
  readonly tabIndex?: -1;
}

export function CopyButton({ text, isCompact, tabIndex }: CopyProps): VNode {
  const [isCopied, setCopied] = useState(false);
  const copy = async (): Promise<void> => {
    await copyOrThrow(text);
    setCopied(true);
    setTimeout(() => setCopied(false), confirmMs);
  };
  const icon = isCopied ? 'check' : 'copy';
  const verb = isCopied ? 'Copied' : 'Copy';
  if (isCompact)
    return <Button variant="quiet" icon={icon} label={`${verb} ${text}`} tabIndex={tabIndex} onClick={copy} />;
  return (
    <Button icon={icon} onClick={copy}>
      {verb}
    </Button>
  );
}
