import { portion } from "@dlock/conformance";
import { fileConformance } from "./file-conformance.js";

fileConformance((id) => portion(1, 3)(id) || portion(2, 3)(id));
