// The components that help to paste an invite link, or to move it to another app. They are loaded on first use, because
// most people only need to click the link.

import { contentOnUse } from '../../ui/on-use.tsx';

export const JoinForm = contentOnUse(async () => (await import('./join-form.tsx')).JoinForm);
export const IntoApp = contentOnUse(async () => (await import('./carry-link.tsx')).IntoApp);
export const OutOfWebView = contentOnUse(
  async () => (await import('./carry-link.tsx')).OutOfWebView,
);
