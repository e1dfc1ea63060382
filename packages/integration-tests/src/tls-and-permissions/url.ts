/** Returns the URL with other credentials. `user` is `name` or `name:password`. */
export function as(user: string, url: string): string {
  return url.replace(/\/\/(?:[^/@]*@)?/, `//${user}@`);
}
