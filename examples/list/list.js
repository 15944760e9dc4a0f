// A list that Yjs keeps the same in all tabs. It lasts while one of them is open; y-indexeddb would store it.

import { join } from 'rockpool/room';
import * as Y from 'yjs';
import { showError, showPeers } from '../status.js';

const doc = new Y.Doc();
const items = doc.getArray('items');

function sync(room) {
  showPeers(room);
  const send = (update, options) => room.send(update, options).catch(console.warn);
  // A peer that comes back joins again, so this also repairs a lost connection.
  room.on('join', (peer) => send(Y.encodeStateAsUpdate(doc), { to: peer }));
  room.on('message', (update) => Y.applyUpdate(doc, update, room));
  doc.on('update', (update, origin) => origin !== room && send(update));
}

function drawItem(item, index) {
  const row = document.querySelector('template').content.cloneNode(true);
  const box = row.querySelector('input');
  box.checked = item.get('done');
  box.onchange = () => item.set('done', box.checked);
  row.querySelector('span').textContent = item.get('text');
  row.querySelector('button').onclick = () => items.delete(index);
  return row;
}

items.observeDeep(() => document.querySelector('#items').replaceChildren(...items.map(drawItem)));

const form = document.querySelector('form');
form.onsubmit = (event) => {
  event.preventDefault();
  items.push([new Y.Map(Object.entries({ text: form.elements.text.value, done: false }))]);
  form.reset();
};

join(import.meta.env.SERVER, { room: 'list' }).then(sync, showError);
