/** An expected failure that ends the demo. Its message is printed as one line, without a stack trace. */
export class SaleError extends Error {}
