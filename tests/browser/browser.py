"""Headless Chromium for tests of pages: opens one, waits until it is ready, reads what it logged."""
import os
import shutil

from selenium import webdriver
from selenium.webdriver.chrome.options import Options
from selenium.webdriver.chrome.service import Service
from selenium.webdriver.support.ui import WebDriverWait


def open_browser(width=1440, height=900, dark=False):
    """A browser of its own, to be ended with quit()."""
    options = Options()
    for argument in (
        "--headless=new",
        "--no-sandbox",  # needed as root, and in containers
        "--disable-gpu",
        "--disable-dev-shm-usage",
        "--disable-ipc-flooding-protection",  # A test can change the address faster than any user.
        # A page under test is all that it should load.
        "--no-first-run",
        "--disable-background-networking",
        "--disable-component-update",
        "--disable-sync",
        "--disable-quic",
        "--hide-scrollbars",
        "--force-device-scale-factor=1",
        f"--window-size={width},{height}",
    ):
        options.add_argument(argument)
    options.set_capability("goog:loggingPrefs", {"browser": "ALL"})
    options.binary_location = os.environ.get("CHROMIUM") or shutil.which("chromium") or ""
    driver = webdriver.Chrome(
        service=Service(os.environ.get("CHROMEDRIVER") or shutil.which("chromedriver")), options=options
    )
    driver.set_script_timeout(60)
    set_viewport(driver, width, height)
    set_dark(driver, dark)
    return driver


def set_viewport(driver, width, height):
    driver.execute_cdp_cmd(
        "Emulation.setDeviceMetricsOverride",
        {"width": width, "height": height, "deviceScaleFactor": 1, "mobile": False},
    )


def set_dark(driver, dark):
    driver.execute_cdp_cmd(
        "Emulation.setEmulatedMedia",
        {"features": [{"name": "prefers-color-scheme", "value": "dark" if dark else "light"}]},
    )


def open_report(driver, path, seconds=60):
    """Opens a report from disk and waits until it has drawn itself."""
    driver.get("file://" + os.path.abspath(path))
    wait_for(driver, "document.documentElement.dataset.ready === 'true'", seconds)


def wait_for(driver, condition, seconds=60):
    """Waits until a JavaScript expression is true."""
    WebDriverWait(driver, seconds, poll_frequency=0.02).until(
        lambda d: d.execute_script(f"return Boolean({condition})"), f"waited for: {condition}"
    )


def frame(driver):
    """Waits until what was asked for is drawn: two frames."""
    driver.execute_async_script(
        "const done = arguments[0]; requestAnimationFrame(() => requestAnimationFrame(() => done()));"
    )


def contrast(driver, selector):
    """Of a text with what it stands on, as WCAG 2 counts it: from 1 to 21; 4.5 is enough to be read."""
    return driver.execute_script("""
        const colour = (text) => text.match(/[\\d.]+/g).map(Number);
        const light = (text) => colour(text).slice(0, 3).map((part) => part / 255)
          .map((part) => (part <= 0.03928 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4))
          .reduce((sum, part, i) => sum + part * [0.2126, 0.7152, 0.0722][i], 0);
        const text = document.querySelector(arguments[0]);
        let below = text;
        while (colour(getComputedStyle(below).backgroundColor)[3] === 0) below = below.parentElement;
        const both = [getComputedStyle(text).color, getComputedStyle(below).backgroundColor].map(light);
        return (Math.max(...both) + 0.05) / (Math.min(...both) + 0.05);""", selector)


def console_errors(driver):
    return [entry for entry in driver.get_log("browser") if entry["level"] in ("SEVERE", "WARNING")]


def screenshot(driver, path):
    frame(driver)
    driver.save_screenshot(path)
