// A video room. It loads the module from the servers, as a page without a bundler does.

import { showError, showPeers } from '../status.js';

const { SERVER } = import.meta.env;
const tiles = document.querySelector('#tiles');
const button = document.querySelector('#camera');

function addTile(stream, member) {
  removeTile(member);
  const tile = document.querySelector('template').content.firstElementChild.cloneNode(true);
  tile.id = member.id;
  tile.querySelector('figcaption').textContent = member.name;
  tiles.append(tile);
  return Object.assign(tile.querySelector('video'), { srcObject: stream });
}

function removeTile(member) {
  document.getElementById(member.id)?.remove();
}

async function startCamera(room) {
  button.disabled = true;
  try {
    const stream = await navigator.mediaDevices.getUserMedia({
      video: { width: 320 },
      audio: true,
    });
    room.addStream(stream);
    addTile(stream, room.self).controls = false;
    button.hidden = true;
    room.on('closed', () => {
      for (const track of stream.getTracks()) track.stop();
    });
  } catch (error) {
    button.disabled = false;
    showError(error);
  }
}

try {
  const { join } = await import(/* @vite-ignore */ `${SERVER}/room.js`);
  const room = await join(SERVER, { room: 'video' });
  showPeers(room);
  room.on('stream', (stream, peer) => {
    // Browsers play sound only after the person has pressed something.
    addTile(stream, peer).muted = !navigator.userActivation.hasBeenActive;
  });
  room.on('leave', removeTile);
  room.on('closed', () => {
    tiles.replaceChildren();
    button.hidden = true;
  });
  button.onclick = () => startCamera(room);
  button.disabled = false;
} catch (error) {
  showError(error);
}
