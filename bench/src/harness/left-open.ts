/** If the process still runs after `graceMs`, names what keeps it running and ends it with exit code 1. */
export function failIfLeftOpen(graceMs: number): void {
  setTimeout(() => {
    const { libuv } = process.report.getReport() as { libuv: readonly Record<string, unknown>[] };
    const handles = libuv.filter((it) => it['is_active'] && it['is_referenced']);
    const lines = [
      `the bench has ended, but these are still open: ${process.getActiveResourcesInfo().join(', ')}`,
      // These have the addresses of sockets and the ids of processes, and include the handles of native modules.
      ...handles.map((it) => JSON.stringify(it)),
    ];
    process.stderr.write(`${lines.join('\n')}\n`, () => process.exit(1));
  }, graceMs).unref();
}
