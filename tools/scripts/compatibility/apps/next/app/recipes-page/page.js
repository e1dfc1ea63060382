import { runRecipes } from "../../run-recipes.js";

export const dynamic = "force-dynamic";

export default async function Page() {
  return (await runRecipes("page")).text();
}
