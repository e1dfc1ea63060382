import { shareOf } from "@dlock/testbed/kit";
import { versionConformance } from "../helpers/version-conformance.js";

versionConformance(shareOf("slow"));
