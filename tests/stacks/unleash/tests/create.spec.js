const { test, expect } = require("@playwright/test");

test("an administrator creates a flag", async ({ page }) => {
  await page.goto("/projects/default?create=true");
  await page.getByTestId("LOGIN_EMAIL_ID").locator("input").fill("admin");
  await page.getByTestId("LOGIN_PASSWORD_ID").locator("input").fill("unleash4all");
  await page.getByTestId("LOGIN_BUTTON").click();
  await page.getByRole("textbox", { name: "feature flag name" }).fill("new-checkout");
  await page.getByRole("button", { name: /^Create .*flag$/ }).click();
  await expect(page.getByText("Flag created successfully")).toBeVisible();
});
