// Keeps the `beforeinstallprompt` event, which Chromium fires once soon after loading. With this event, the page can
// later prompt the person to install it as an app.

import { logged } from '../log.ts';

interface InstallOffer extends Event {
  prompt(): Promise<{ readonly outcome: 'accepted' | 'dismissed' }>;
}

let offer: InstallOffer | undefined;

export function keepInstallOffer(): void {
  addEventListener('beforeinstallprompt', (event) => {
    // Without this call, phones cover the first page with their own install bar.
    event.preventDefault();
    offer = event as InstallOffer;
  });
  addEventListener('appinstalled', () => {
    offer = undefined;
  });
}

export function watchInstallOffer(onChange: () => void): () => void {
  const types = ['beforeinstallprompt', 'appinstalled'];
  for (const type of types) addEventListener(type, onChange);
  return () => {
    for (const type of types) removeEventListener(type, onChange);
  };
}

export function canInstall(): boolean {
  return offer !== undefined;
}

/** Resolves to true if the person installs the app. Otherwise the browser fires `beforeinstallprompt` again. */
export async function install(): Promise<boolean> {
  const asked = offer?.prompt();
  offer = undefined;
  return (
    (await asked?.catch(logged('The browser did not offer to install the page.')))?.outcome ===
    'accepted'
  );
}

export function isInstalled(): boolean {
  return (
    matchMedia('(display-mode: standalone)').matches ||
    (navigator as { readonly standalone?: boolean }).standalone === true
  );
}

/** Returns true in Safari, and in every browser on an iPhone or iPad. */
export function isWebKit(): boolean {
  return navigator.vendor.startsWith('Apple');
}

/** Returns true on an iPhone or iPad, unless the page runs as the installed app. */
export function isAppleTab(): boolean {
  return isWebKit() && navigator.maxTouchPoints > 0 && !isInstalled();
}
