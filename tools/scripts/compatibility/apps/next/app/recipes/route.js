import { runRecipes } from "../../run-recipes.js";

export const dynamic = "force-dynamic";

export function GET() {
  return runRecipes("route");
}
