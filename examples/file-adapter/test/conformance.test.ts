import { portion } from "@dlock/conformance";
import { fileConformance } from "./file-conformance.js";

fileConformance(portion(0, 3));
