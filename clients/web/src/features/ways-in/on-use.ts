// The components for invite links that need extra steps. They are loaded on first use, because for most people a link
// just works.

import { contentOnUse } from '../../ui/on-use.tsx';

export const JoinForm = contentOnUse(async () => (await import('./join-form.tsx')).JoinForm);
export const IntoApp = contentOnUse(async () => (await import('./carry-link.tsx')).IntoApp);
export const OutOfWebView = contentOnUse(
  async () => (await import('./carry-link.tsx')).OutOfWebView,
);
