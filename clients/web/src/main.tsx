import { createRoot } from 'react-dom/client';
import { loadLanguage } from './platform/language/load-language.ts';
import { logUncaught } from './platform/log.ts';
import { Page, type PageState } from './start/page.tsx';
import { startPage } from './start/start-page.ts';
import { ignoreStraySecondTaps } from './ui/second-tap.ts';
import './ui/tokens.css';

logUncaught(window);
ignoreStraySecondTaps();

// In a browser that is too old, the script from `plugins/oldest-browsers.ts` has replaced this element.
const element = document.getElementById('root');
if (element !== null) {
  const root = createRoot(element);
  const show = (state: PageState) => root.render(<Page state={state} />);
  // No top-level await: a language's file may import this one, and each would wait for the other.
  loadLanguage()
    .then(() => {
      show({ kind: 'opening' });
      return startPage(show);
    })
    .catch((cause) => show({ kind: 'failed', cause }));
}
