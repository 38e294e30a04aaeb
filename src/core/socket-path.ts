/** The size of sun_path without its terminating NUL; see unix(7). */
export const SOCKET_PATH_MAX = 107;

/** Node.js silently truncates a longer path, and so binds a different file. */
export function fitsSocket(path: string): boolean {
  return new TextEncoder().encode(path).length <= SOCKET_PATH_MAX;
}
