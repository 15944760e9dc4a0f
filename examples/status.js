// The line in which both examples say who is there, or what has gone wrong.

const status = document.querySelector('[role=status]');

export function showPeers(room) {
  const show = () => {
    const names = room.peers.map((peer) => peer.name).join(', ');
    status.textContent = `You are ${room.self.name}. ${names ? `Also here: ${names}.` : 'Nobody else is here.'}`;
  };
  show();
  room.on('join', show);
  room.on('leave', show);
  room.on('closed', (error) => error && showError(error));
}

export function showError(error) {
  status.textContent = error.message;
}
