// Videos as phones record them, made and examined by ffmpeg.

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

const execute = promisify(execFile);
const ffmpeg = (...args: string[]) => execute('ffmpeg', ['-y', ...args]);

/** Half a second in Full HD, with a location. It is stored on its side, and marked as upright. */
export async function makeVideo(path: string, sound: 'aac' | 'alac'): Promise<string> {
  const inputs = '-f lavfi -i testsrc2=size=1920x1080:rate=12 -f lavfi -i sine -t 0.5';
  const codecs = `-c:v libx264 -preset ultrafast -g 1 -qp 10 -c:a ${sound}`;
  const flat = `${path}.mov`;
  await ffmpeg(...`${inputs} ${codecs}`.split(' '), flat);
  const copy = ['-i', flat, '-c', 'copy', '-metadata', 'location=+54.4542-003.2116/'];
  const { stdout: help } = await ffmpeg('-h', 'long');
  if (help.includes('-display_rotation')) await ffmpeg('-display_rotation', '90', ...copy, path);
  else await ffmpeg(...copy, '-metadata:s:v', 'rotate=90', path);
  return path;
}

/** One line for each track, and one for the location if there is one. */
export async function videoFacts(path: string): Promise<readonly string[]> {
  const entries =
    'stream=codec_name,width,height,pix_fmt:stream_side_data=rotation:format_tags=location';
  const { stdout } = await execute('ffprobe', ['-show_entries', entries, '-of', 'csv=p=0', path]);
  return stdout.split('\n').filter(Boolean);
}
