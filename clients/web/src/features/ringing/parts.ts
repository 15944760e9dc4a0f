// One import loads all of these, so that they share a file.

export { CallLine } from './call-line.tsx';
export { IncomingCall } from './incoming-call.tsx';
export { OwnCall } from './own-call.tsx';
