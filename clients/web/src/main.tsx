// The entry point of the web client, which loads the language and starts the page.

import { createRoot } from 'react-dom/client';
import { loadLanguage } from './platform/language/load-language.ts';
import { logUncaught } from './platform/log.ts';
import { Page, type PageState } from './start/page.tsx';
import { startPage } from './start/start-page.ts';
import { ignoreStraySecondTaps } from './ui/second-tap.ts';
import './ui/tokens.css';

logUncaught(window);
ignoreStraySecondTaps();

// In a browser that is too old, the script from `plugins/oldest-browsers.ts` has replaced the root element, and nothing
// is started.
const element = document.getElementById('root');
if (element !== null) {
  const root = createRoot(element);
  const show = (state: PageState) => root.render(<Page state={state} />);
  // Top-level await is avoided, because a language's module may import this module, and the two would then wait for
  // each other.
  loadLanguage()
    .then(() => {
      show({ kind: 'opening' });
      return startPage(show);
    })
    .catch((cause) => show({ kind: 'failed', cause }));
}
