// The relay that Trystero's README describes for `createTopicStrategy`.
import { createServer } from 'node:http';
import { type WebSocket, WebSocketServer } from 'ws';
import { LOOPBACK } from '../signal/loopback.ts';

const topicsOf = new Map<WebSocket, Set<string>>();
const server = createServer((_request, response) => response.end());

new WebSocketServer({ server }).on('connection', (socket) => {
  const own = new Set<string>();
  topicsOf.set(socket, own);
  socket.on('close', () => topicsOf.delete(socket));
  socket.on('message', (data) => {
    const { type, topic, payload } = JSON.parse(String(data));
    if (type === 'subscribe') own.add(topic);
    else if (type === 'unsubscribe') own.delete(topic);
    else {
      for (const [other, topics] of topicsOf)
        if (topics.has(topic)) other.send(JSON.stringify({ topic, payload }));
    }
  });
});
server.listen(Number(process.argv[2]), LOOPBACK);
