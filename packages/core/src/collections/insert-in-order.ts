/** Inserts an item into an array that is sorted by `order`. It bisects, because thousands of items may follow it. */
export function insertInOrder<Item extends { readonly order: number }>(items: Item[], item: Item): void {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((items[middle] as Item).order < item.order) low = middle + 1;
    else high = middle;
  }
  items.splice(low, 0, item);
}
