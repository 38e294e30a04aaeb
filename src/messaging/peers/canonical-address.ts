/** As the kernel writes it, and without the interface: IPv6 has many spellings. */
export function canonical(address: string): string {
  const [bare = ""] = address.split("%");
  if (!bare.includes(":")) return bare;
  try {
    return new URL(`http://[${bare}]`).hostname;
  } catch {
    return bare;
  }
}
