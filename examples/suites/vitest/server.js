import { createApp } from "./app.js";

(await createApp()).listen(3000);
