/** The id of an instance's resource in the definition: `web` for `web:1`. */
export function resourceIdOf(instance: string): string {
  return instance.replace(/:\d+$/, "");
}
