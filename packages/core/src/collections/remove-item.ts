/** Removes an item from an array if it is present. Checks both ends first, because waiters usually leave from there. */
export function removeItem<Item>(items: Item[], item: Item): void {
  if (items.at(-1) === item) {
    items.pop();
  } else if (items[0] === item) {
    items.shift();
  } else {
    const index = items.indexOf(item);
    if (index > 0) items.splice(index, 1);
  }
}
