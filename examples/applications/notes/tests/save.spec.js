// An ordinary browser test.
const { test, expect } = require("@playwright/test");

test("a user saves a note", async ({ page }) => {
  await page.goto("/");
  await page.getByLabel("Note").fill("Buy milk");
  await page.getByRole("button", { name: "Save" }).click();
  await expect(page.getByRole("status")).toHaveText("Saved");
});
