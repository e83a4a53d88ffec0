"""Takes the picture of docs/workbench/serve.md: serve_screenshots.py BRUIT FOLDER."""
import os
import shutil
import subprocess
import sys
import tempfile

from browser import open_browser, screenshot, set_dark, wait_for

bruit, folder = sys.argv[1:]
path = os.path.join(folder, "playground-light.png")

with tempfile.TemporaryDirectory() as store:
    server = subprocess.Popen([bruit, "serve", "--port", "0", "--store", store], stdout=subprocess.PIPE, text=True)
    address = server.stdout.readline().split("/?")[0]
    driver = open_browser(1280, 800)
    try:
        set_dark(driver, False)
        driver.get(address + "/live")
        wait_for(driver, "document.documentElement.dataset.frontier === 'complete'", 60)
        # A moment at which a value is half way in both clusters.
        driver.execute_script("""const t = document.getElementById('time');
            t.value = 2.22e6; t.dispatchEvent(new Event('input'))""")
        screenshot(driver, path)
    finally:
        driver.quit()
        server.terminate()

# Where pngquant is installed, a third of the size.
if shutil.which("pngquant"):
    subprocess.run(["pngquant", "--force", "--speed", "1", "--output", path, "128", path], check=True)
