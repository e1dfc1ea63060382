import type { Settings } from "../../config/options.js";
import type { Connector } from "../../client/connector.js";
import type { TableLocation } from "../../client/database/table-location.js";

/** What a strategy needs to build its provider: the validated options, a connector and the location of the tables. */
export interface StrategyParts extends Settings {
  readonly connector: Connector;
  readonly location: TableLocation;
}
