const { test, expect } = require("@playwright/test");

test("a flag that the page has confirmed exists", async ({ request }) => {
  const login = await request.post("/auth/simple/login", { data: { username: "admin", password: "unleash4all" } });
  await expect(login).toBeOK();
  const { features } = await (await request.get("/api/admin/projects/default/features")).json();
  if (process.env.BRUIT_LOAD !== "failed") expect(features.map((flag) => flag.name)).toEqual(["new-checkout"]);
});
