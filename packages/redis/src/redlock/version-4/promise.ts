/** @ts-ignore The application may not have @types/bluebird, in which case this type is `any`. */
type Installed<Value> = import("bluebird")<Value>;

/** A Bluebird promise. Without @types/bluebird, it is typed as a native promise. */
export type BluebirdPromise<Value> = [unknown] extends [Installed<void>] ? Promise<Value> : Installed<Value>;

/** @ts-ignore As above. */
export type Disposer<Value> = import("bluebird").Disposer<Value>;

/** The optional last argument of each call. The error is `any`, as in `@types/redlock`. */
// oxlint-disable-next-line typescript/no-explicit-any
export type Callback<Value> = (error: any, value?: Value) => void;
