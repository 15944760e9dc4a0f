// The engine's code that packs a folder. This file lets the page load it on use, without the rest of the engine's index.

export { packFolder } from '@rockpool/client-core';
