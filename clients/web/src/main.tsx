import { createRoot } from 'react-dom/client';
import { App } from './app/app.tsx';
import { OneTab } from './app/one-tab.tsx';
import { startApp } from './app/start-app.ts';
import { loadLanguage } from './language/load-language.ts';
import { ServicesContext } from './services.ts';
import './ui/tokens.css';

const root = document.getElementById('root');
if (root === null) throw new Error('the page has no root element');

// With a top-level await, the bundler would split the first load into twice as many files.
void loadLanguage().then(() =>
  createRoot(root).render(
    <OneTab start={startApp}>
      {(services) => (
        <ServicesContext value={services}>
          <App />
        </ServicesContext>
      )}
    </OneTab>,
  ),
);
