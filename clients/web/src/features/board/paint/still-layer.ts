// A cached picture of all shapes that nobody is changing, so that drawing is as fast on a full board as on an empty
// one. After a pan or zoom, a new picture is painted on a hidden second canvas, over as many frames as it needs. Until
// it is ready, the old picture is moved and scaled to match.

import type { ShapeChange } from '../model/board-model.ts';
import { areaOf, type Camera, toBoard, toScreen } from '../model/camera.ts';
import { boundsOf, grown, reaches, unionOf } from '../model/geometry.ts';
import type { Box, Shape } from '../model/shape.ts';
import { type Appearance, clear, costOf, paint } from './painter.ts';

/** The limits on the work in one frame: in units of `costOf`, and in milliseconds. */
export const FRAME_COST_MAX = 1_000;
const FRAME_MS_MAX = 8;

export interface Scene {
  readonly camera: Camera;
  readonly shapes: readonly Shape[];
  /** The ids of shapes that this layer leaves out, because they are painted elsewhere. */
  readonly hidden: ReadonlySet<string>;
  readonly appearance: Appearance;
}

interface Job {
  readonly camera: Camera;
  readonly shapes: readonly Shape[];
  readonly count: number;
  next: number;
  /** The changes since this job began. */
  changes: readonly ShapeChange[];
}

export class StillLayer {
  #front: CanvasRenderingContext2D;
  #back: CanvasRenderingContext2D;
  /** The camera with which the visible picture was painted. */
  #camera: Camera | undefined;
  #job: Job | undefined;
  #changes: ShapeChange[] = [];
  #isStale = true;

  constructor(front: CanvasRenderingContext2D, back: CanvasRenderingContext2D) {
    this.#front = front;
    this.#back = back;
    back.canvas.style.opacity = '0';
  }

  /** If no `change` is given, everything is painted again. */
  invalidate(change?: ShapeChange): void {
    if (change === undefined || this.#changes.length > FRAME_COST_MAX) this.#isStale = true;
    else this.#changes.push(change);
  }

  /** Returns true if another frame is needed to finish the picture. */
  render(scene: Scene): boolean {
    const { camera, shapes } = scene;
    const changes = this.#changes;
    this.#changes = [];
    this.#repaintChanged(scene, changes);
    if (this.#job !== undefined) this.#job.changes = [...this.#job.changes, ...changes];
    else if (this.#isStale || this.#camera !== camera) {
      this.#job = { camera, shapes, count: shapes.length, next: 0, changes: [] };
      this.#isStale = false;
      clear(this.#back, camera);
    }
    if (this.#job !== undefined) this.#continueJob(this.#job, scene);
    this.#alignWithCamera(camera);
    return this.#job !== undefined || this.#isStale || this.#camera !== camera;
  }

  #continueJob(job: Job, scene: Scene): void {
    const { zoom } = job.camera;
    const area = areaOf(job.camera);
    const untilMs = performance.now() + FRAME_MS_MAX;
    for (let cost = 0; job.next < job.count; job.next++) {
      const shape = job.shapes[job.next];
      if (shape === undefined || !reaches(shape, area) || scene.hidden.has(shape.id)) continue;
      if (cost > FRAME_COST_MAX || (cost > 0 && performance.now() > untilMs)) return;
      cost += costOf(shape, zoom);
      paint(this.#back, shape, zoom, scene.appearance);
    }
    [this.#front, this.#back] = [this.#back, this.#front];
    this.#front.canvas.style.opacity = '1';
    this.#back.canvas.style.opacity = '0';
    this.#camera = job.camera;
    this.#job = undefined;
    this.#repaintChanged(scene, job.changes);
  }

  /** Repaints only the area that has changed. If that area has too many shapes, a full repaint is scheduled instead. */
  #repaintChanged({ shapes, hidden, appearance }: Scene, changes: readonly ShapeChange[]): void {
    const camera = this.#camera;
    if (camera === undefined || changes.length === 0) return;
    const isLight = (some: readonly Shape[]) =>
      some.reduce((sum, shape) => sum + costOf(shape, camera.zoom), 0) <= FRAME_COST_MAX;
    const paintAll = (some: readonly Shape[]) => {
      for (const shape of some) paint(this.#front, shape, camera.zoom, appearance);
    };
    const added = changes.flatMap(({ after }) => (after && !hidden.has(after.id) ? after : []));
    if (changes.every(({ isOnTop }) => isOnTop) && isLight(added)) {
      paintAll(added);
      return;
    }
    const changed = changes.flatMap(({ before, after }) => [before ?? [], after ?? []].flat());
    const area = this.#wholePixels(camera, unionOf(changed.map(boundsOf)) ?? [0, 0, 0, 0]);
    const inArea = shapes.filter((shape) => reaches(shape, area) && !hidden.has(shape.id));
    if (!isLight(inArea)) {
      this.#isStale = true;
      if (isLight(added)) paintAll(added);
      return;
    }
    this.#front.save();
    this.#front.beginPath();
    this.#front.rect(...area);
    this.#front.clip();
    this.#front.clearRect(...area);
    paintAll(inArea);
    this.#front.restore();
  }

  /** Aligns a box to whole pixels, because an edge inside a pixel would leave a seam. */
  #wholePixels(camera: Camera, box: Box): Box {
    const { a: scale, e: left, f: top } = this.#front.getTransform();
    const [x, y, width, height] = grown(box, 2 / camera.zoom);
    const snap = (value: number, by: number) => (Math.round(value * scale + by) - by) / scale;
    return [snap(x, left), snap(y, top), snap(width, 0), snap(height, 0)];
  }

  #alignWithCamera(camera: Camera): void {
    const painted = this.#camera;
    if (painted === undefined) return;
    const [x, y] = toScreen(camera, toBoard(painted, [0, 0]));
    const scale = camera.zoom / painted.zoom;
    const [across, down] = [painted.width / camera.width, painted.height / camera.height];
    this.#front.canvas.style.transform = `matrix(${scale * across},0,0,${scale * down},${x},${y})`;
  }
}
