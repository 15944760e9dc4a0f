import t from 'tap';
import { measureDrawing } from '../src/live/draw.ts';

t.test(
  'a stroke appears at once on a board with 10,000 shapes',
  { timeout: 300_000 },
  async (t) => {
    const figures = await measureDrawing();
    t.comment(JSON.stringify(figures));
    t.ok(figures.shapes >= 10_000);
    t.ok(figures.drawMs > 0 && figures.drawMs < 100);
  },
);
