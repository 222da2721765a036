// SPDX-License-Identifier: Apache-2.0
// Entry point of the console.
import { render } from 'preact';
import { advertiseOpenSearch } from './link/go-link-domains.ts';
import { App } from './shell/app.tsx';
import { restoreTheme } from './shell/theme.ts';
import { makeTextTranslatable } from './ui/translatable-text.ts';
import { revealInvalidFields } from './ui/unfinished-input.ts';

makeTextTranslatable();
restoreTheme();
revealInvalidFields();
advertiseOpenSearch();
render(<App />, document.querySelector('#app') ?? document.body);
