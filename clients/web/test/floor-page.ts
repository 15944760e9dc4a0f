// The floor of the bench `heavy`: the least that a page like ours costs. It has React, a service worker, one stored row,
// 20 lines and a field.

import { type ChangeEvent, createElement, useState } from 'react';
import { createRoot } from 'react-dom/client';

const result = <T>(request: IDBRequest<T>) =>
  new Promise<T>((resolve) => request.addEventListener('success', () => resolve(request.result)));

function Page({ lines }: { readonly lines: readonly string[] }) {
  const [value, setValue] = useState('');
  const onChange = ({ target }: ChangeEvent<HTMLTextAreaElement>) => setValue(target.value);
  const items = lines.map((line) => createElement('li', { key: line }, line));
  return createElement(
    'main',
    null,
    createElement('ol', { className: 'entry-list' }, items),
    createElement('textarea', { autoFocus: true, value, onChange }),
  );
}

const opening = indexedDB.open('floor');
opening.onupgradeneeded = () => {
  const lines = Array.from({ length: 20 }, (_, at) => `Line ${at + 1}.`);
  opening.result.createObjectStore('rows').put(lines, 0);
};
const rows = (await result(opening)).transaction('rows').objectStore('rows');
const root = createRoot(document.body.appendChild(document.createElement('div')));
root.render(createElement(Page, { lines: await result(rows.get(0)) }));
await navigator.serviceWorker.register('/sw.js');
