/**
 * Guards against DNS rebinding, in which another site points its own name at this address to read
 * the responses. The `Host` must be an IP address, localhost, one of `names`, or within one of
 * `domains`. A short node name may be a top-level domain, so its subdomains are not admitted.
 */
export function isAllowedHost(
  host: string | undefined,
  names: readonly string[],
  domains: readonly string[],
): boolean {
  const name = nameOf(host);
  // HTTP/1.0 clients and clients of a Unix socket may send no Host.
  if (name === "") return true;
  if (name === "localhost" || /^\d{1,3}(\.\d{1,3}){3}$/.test(name) || name.startsWith("[")) {
    return true;
  }
  return names.includes(name) || domains.some((each) => name === each || name.endsWith(`.${each}`));
}

/** If a browser sends an Origin, it must be this site. The opaque origin `null` is rejected. */
export function isAllowedOrigin(origin: string | undefined, host: string | undefined): boolean {
  if (origin === undefined) return true;
  return /^https?:\/\/(.+)$/.exec(origin.toLowerCase())?.[1] === host?.toLowerCase();
}

/**
 * Cross-site subresource requests, such as images, carry no Origin, but browsers mark them with
 * Fetch Metadata (sections 2.2 and 2.4). Following a link is allowed.
 */
export function isAllowedFetch(site: unknown, mode: unknown): boolean {
  return site !== "cross-site" || mode === "navigate";
}

/** The `Host` in lower case, without its port. */
export function nameOf(host: string | undefined): string {
  return (host ?? "").toLowerCase().replace(/:\d*$/, "").replace(/\.$/, "");
}
