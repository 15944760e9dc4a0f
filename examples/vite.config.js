import { defineConfig } from 'vite';

export default defineConfig({
  appType: 'mpa',
  // A pass is for one origin, so the port must not change.
  server: { port: 5173, strictPort: true },
  define: {
    'import.meta.env.SERVER': JSON.stringify(process.env.SERVER ?? 'http://localhost:8080'),
  },
  optimizeDeps: { include: ['yjs'], noDiscovery: true },
});
