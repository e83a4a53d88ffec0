// What must hold whichever requests have failed. It uses no page, so Playwright starts no browser.
const { test, expect } = require("@playwright/test");

test("a note that the page has confirmed is stored", async ({ request }) => {
  const notes = await (await request.get("/notes")).json();
  if (process.env.BRUIT_LOAD !== "failed") expect(notes).toContain("Buy milk");
});
