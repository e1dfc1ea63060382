/** Whether a request has `value` in it, either bound or as a hexadecimal literal. */
export function hasValue(request: Uint8Array, value: string): boolean {
  const data = Buffer.from(request);
  return data.includes(value) || data.includes(Buffer.from(value).toString("hex"));
}
