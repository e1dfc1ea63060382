/** @ts-ignore An application need not have @types/bluebird. This type is `any` then. */
type Installed<Value> = import("bluebird")<Value>;

/** A promise of Bluebird. Without @types/bluebird, it has the type of a native promise. */
export type BluebirdPromise<Value> = [unknown] extends [Installed<void>] ? Promise<Value> : Installed<Value>;

/** @ts-ignore As above. */
export type Disposer<Value> = import("bluebird").Disposer<Value>;

/** The optional last argument of each call. The error is `any`, as in `@types/redlock`. */
// oxlint-disable-next-line typescript/no-explicit-any
export type Callback<Value> = (error: any, value?: Value) => void;
