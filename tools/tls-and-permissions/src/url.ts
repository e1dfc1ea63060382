/** The same place for another user: `name` or `name:password`. */
export function as(user: string, url: string): string {
  return url.replace(/\/\/(?:[^/@]*@)?/, `//${user}@`);
}
