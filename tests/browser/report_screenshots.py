"""Takes the pictures of reports in the manual: report_screenshots.py BRUIT FOLDER."""
import os
import shutil
import subprocess
import sys
import tempfile

from browser import frame, open_browser, open_report, set_dark, set_viewport
from register_histories import stale_read_among_crashes, write_history

bruit, folder = sys.argv[1:]
partition = ["test", "--strategy", "rounds", "--node-count", "7", "--rate", "30", "--time-limit", "20",
             "--latency", "50", "--nemesis", "partition", "--seed", "3"]
large = ["challenge", "3d", "--sim", "--seed", "4"]


def scroll_to(driver, element):
    driver.execute_script(f"document.getElementById('{element}').scrollIntoView()")
    driver.execute_script("window.scrollBy(0, -16)")
    frame(driver)


def page_of(store, *arguments):
    subprocess.run([bruit, *arguments], check=True, capture_output=True)
    return os.path.join(store, "latest", "report.html")


with tempfile.TemporaryDirectory() as store:
    driver = open_browser(1280, 860)
    try:
        open_report(driver, page_of(store, *large, "--store", store, "--", "--strategy", "tree"))
        frame(driver)
        driver.save_screenshot(os.path.join(folder, "report-light.png"))
        set_viewport(driver, 1280, 760)

        history = write_history(os.path.join(store, "history.edn"), stale_read_among_crashes())
        subprocess.run([bruit, "report", history], check=True, capture_output=True)
        set_viewport(driver, 1040, 760)
        open_report(driver, os.path.join(store, "history.html"))
        driver.find_element("id", "register").screenshot(os.path.join(folder, "report-violation.png"))

        raft = ["--bin", os.path.join(os.path.dirname(bruit), "raft"), "--", "--bug", "leader-read"]
        found = subprocess.run([bruit, "hunt", "-w", "lin-kv", "--seed", "1", "--store", store, *raft],
                               capture_output=True, text=True)
        set_viewport(driver, 1280, 860)
        open_report(driver, found.stdout.split("Report: ")[1].splitlines()[0])
        scroll_to(driver, "spacetime-section")
        driver.save_screenshot(os.path.join(folder, "report-failure.png"))

        shop = os.path.join(os.path.dirname(__file__), "../../examples/applications/shop")
        found = subprocess.run([bruit, "hunt", "--app", shop, "--seed", "1", "--date", "2027-03-01", "--store", store],
                               capture_output=True, text=True)
        set_viewport(driver, 1280, 570)
        open_report(driver, found.stdout.split("Report: ")[1].splitlines()[0])
        frame(driver)
        driver.save_screenshot(os.path.join(folder, "report-application.png"))
        set_viewport(driver, 1280, 760)

        set_dark(driver, True)
        open_report(driver, page_of(store, *partition, "--store", store))
        driver.execute_script("document.querySelector('#slowest button:nth-of-type(4)').click()")
        scroll_to(driver, "spacetime-section")
        driver.save_screenshot(os.path.join(folder, "report-journey.png"))
    finally:
        driver.quit()

# Where pngquant is installed, a third of the size.
if shutil.which("pngquant"):
    for name in ("report-light", "report-journey", "report-violation", "report-failure", "report-application"):
        path = os.path.join(folder, name + ".png")
        subprocess.run(["pngquant", "--force", "--speed", "1", "--output", path, "128", path], check=True)
