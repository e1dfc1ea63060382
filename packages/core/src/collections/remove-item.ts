/** Removes an item from an array if it is present. Checks both ends first, because waiters usually leave from there. */
export function removeItem<Item>(list: Item[], item: Item): void {
  if (list.at(-1) === item) {
    list.pop();
  } else if (list[0] === item) {
    list.shift();
  } else {
    const index = list.indexOf(item);
    if (index > 0) list.splice(index, 1);
  }
}
