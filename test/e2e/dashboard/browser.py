# browser.py: headless Chromium, driven as a user would: by the words on the screen.
#
# After each case, the browser's console must be empty and no request may have left the page's origin.
# DASHBOARD_FILES names a folder to serve instead of the files inside vecextd.

import json
import os
import re
import shutil
import tempfile
from pathlib import Path

import tap
from peers import PATIENCE, REPO
from selenium import webdriver
from selenium.common import exceptions
from selenium.webdriver import ActionChains, Keys
from selenium.webdriver.support.ui import Select, WebDriverWait

# It needs half the CPU of the whole browser. Debian's script in /usr/bin would leave it running after quit().
PROGRAM = "/usr/lib/chromium/chromium-headless-shell"
PICTURES = REPO / "build/check/dashboard/pictures"
FILES = {"service.static_content_dir": os.environ.get("DASHBOARD_FILES")}
DESKTOP, PHONE = (1360, 850), (400, 1100)
FLAGS = (
    "--headless --disable-gpu --disable-quic --no-first-run --disable-background-networking --disable-component-update"
    " --disable-sync --disable-dev-shm-usage --no-proxy-server --lang=en-US --hide-scrollbars"
)
UNSETTLED = (
    exceptions.StaleElementReferenceException,
    exceptions.ElementClickInterceptedException,
    exceptions.ElementNotInteractableException,
)

# Only the topmost dialog can be used while one is open.
WITHIN = "const within = [...document.querySelectorAll('dialog[open]')].at(-1) ?? document.body;"
FIND = (
    WITHIN
    + """
const [selector, name] = arguments;
const namesOf = (it) => [it.ariaLabel, it.closest('label')?.querySelector('span').textContent, it.textContent];
return [...within.querySelectorAll(selector)].find((it) => it.checkVisibility() && !it.disabled && it.ariaBusy != 'true'
    && (name === null || namesOf(it).some((text) => text?.trim() === name)));
"""
)
# On a busy machine, a toast can come and go between two looks.
KEEP_TOASTS = """
window.toasts = new Set();
new MutationObserver(() => document.querySelectorAll('.toast').forEach((it) => toasts.add(it.textContent)))
    .observe(document, {childList: true, subtree: true});
"""
UNNAMED = """
return [...document.querySelectorAll('a, button, input, select, textarea')]
    .filter((it) => !(it.ariaLabel || it.labels?.length || it.textContent)).map((it) => it.outerHTML);
"""


class Browser:
    def __enter__(self):
        self.downloads = Path(tempfile.mkdtemp(prefix="vecext-browser-"))
        options = webdriver.ChromeOptions()
        options.binary_location = PROGRAM
        for flag in [*FLAGS.split(), *["--no-sandbox"] * (os.geteuid() == 0)]:
            options.add_argument(flag)
        options.set_capability("goog:loggingPrefs", {"browser": "ALL", "performance": "ALL"})
        options.add_experimental_option("perfLoggingPrefs", {"enablePage": False})
        self.driver = webdriver.Chrome(options, webdriver.ChromeService(shutil.which("chromedriver")))
        self.driver.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", {"source": KEEP_TOASTS})
        saving = {"behavior": "allow", "downloadPath": str(self.downloads)}
        self.driver.execute_cdp_cmd("Browser.setDownloadBehavior", saving)
        self.driver.execute_cdp_cmd("Browser.grantPermissions", {"permissions": ["clipboardSanitizedWrite"]})
        self.root, self.requests, self.expected = "", [], set()
        self.takes_pictures = tap.in_long_run("pictures of the screens")
        self.look("light", DESKTOP)
        PICTURES.mkdir(parents=True, exist_ok=True)
        return self

    def __exit__(self, *_):
        self.driver.quit()
        shutil.rmtree(self.downloads, ignore_errors=True)

    def run(self, script, *arguments):
        return self.driver.execute_script(script, *arguments)

    def until(self, condition, what):
        return WebDriverWait(self.driver, PATIENCE, 0.05, UNSETTLED).until(lambda _: condition(), f"waited for {what}")

    # ---- what a user does ----

    def open(self, root, place=""):
        """Loads the page anew from the server at `root`."""
        self.driver.get("about:blank")
        self._take_requests()
        self.root = root
        self.driver.get(f"{root}/dashboard#/{place}")

    def go(self, place):
        self.open(self.root, place)

    def find(self, selector, name=None):
        return self.until(lambda: self.run(FIND, selector, name), f"{selector} {name!r}")

    def click(self, name, selector="a, button, summary, input"):
        self.until(lambda: self.find(selector, name).click() is None, f"a click on {name!r}")

    def click_in_row(self, word, name):
        row = f"//main//tr[contains(., '{word}')]//button[@aria-label='{name}' or .='{name}']"
        self.until(lambda: self.driver.find_element("xpath", row).click() is None, f"{name} in the row of {word}")

    def type(self, label, text):
        """Replaces a field's text as pasting does. The driver cannot type all of Unicode."""
        self.run("arguments[0].focus(); arguments[0].select()", self.find("input, textarea", label))
        self.driver.execute_cdp_cmd("Input.insertText", {"text": text})

    def choose(self, label, option):
        self.until(lambda: Select(self.find("select", label)).select_by_visible_text(option) is None, option)

    def press(self, *keys, control=False):
        actions = ActionChains(self.driver, duration=0)
        if control:
            actions.key_down(Keys.CONTROL).send_keys(*keys).key_up(Keys.CONTROL).perform()
        else:
            actions.send_keys(*keys).perform()

    def sign_in(self, root, key, place=""):
        self.expect(401)
        self.root = root
        self.driver.get(f"{root}/dashboard/icon.svg")  # of the same origin, but without requests of its own
        self.run("sessionStorage.clear()")
        self.open(root, place)
        self.type("API key or token", key)
        self.click("Sign in")
        self.find("button", "Forget the key")

    def filter_by(self, condition):
        self.click("Edit the filter as JSON")
        self.type("Filter", json.dumps(condition))
        self.click("Apply")

    # ---- what a user sees ----

    def sees(self, text):
        self.until(lambda: text in self.run("return document.body.innerText + [...toasts]"), repr(text))

    def misses(self, text):
        self.until(lambda: text not in self.run("return document.body.innerText"), f"the end of {text!r}")

    def texts(self, selector):
        return self.run("return [...document.querySelectorAll(arguments[0])].map((it) => it.textContent)", selector)

    def shows(self, selector, wanted):
        self.until(lambda: self.texts(selector) == wanted, f"{wanted} in {selector}")

    def is_greyed(self, name):
        return self.find("button", name).get_attribute("aria-disabled") == "true"

    def settle(self):
        self.until(
            lambda: self.run(
                "return document.querySelector('main > *') && !document.querySelector('[aria-busy=true]')"
            ),
            "all loads",
        )

    def look(self, theme, size):
        features = {"prefers-color-scheme": theme, "prefers-reduced-motion": "reduce"}
        self.driver.execute_cdp_cmd(
            "Emulation.setEmulatedMedia",
            {"features": [{"name": name, "value": value} for name, value in features.items()]},
        )
        metrics = {"width": size[0], "height": size[1], "deviceScaleFactor": 1, "mobile": False}
        self.driver.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", metrics)

    def picture(self, name):
        """In no look may the page be wider than the window. The long run saves the screen in three looks."""
        self.settle()
        tap.same(self.run(UNNAMED), [], "controls without a name")
        dark = [("dark", "dark", DESKTOP)] if self.takes_pictures else []
        for look, theme, size in (("phone", "light", PHONE), *dark, ("light", "light", DESKTOP)):
            self.look(theme, size)
            self.driver.execute_async_script(
                "scrollTo(0, 0); requestAnimationFrame(() => requestAnimationFrame(() => setTimeout(arguments[0], 30)))"
            )
            if self.takes_pictures:
                self.driver.save_screenshot(PICTURES / f"{name}-{look}.png")
            assert self.run("return document.documentElement.scrollWidth") <= size[0], f"{name}-{look} is too wide"

    # ---- cases ----

    def expect(self, *statuses):
        """Chromium itself logs each answer with an error status. This case asks for such answers."""
        self.expected |= set(statuses)

    def new_requests(self):
        """The addresses that the page has asked for since the last call."""
        self._take_requests()
        requests, self.requests = self.requests, []
        return requests

    def _take_requests(self):
        events = [json.loads(entry["message"])["message"] for entry in self.driver.get_log("performance")]
        urls = [event["params"]["request"]["url"] for event in events if event["method"] == "Network.requestWillBeSent"]
        urls = [url for url in urls if not url.startswith(("data:", "blob:", "chrome", "about:"))]
        tap.same([url for url in urls if not url.startswith(f"{self.root}/")], [], "requests to other places")
        self.requests += urls

    def _complaints(self):
        expected = "|".join(f"Failed to load resource.*{status}" for status in self.expected)
        return [
            entry["message"]
            for entry in self.driver.get_log("browser")
            if not (expected and re.search(expected, entry["message"]))
        ]

    def case(self, name, function, *arguments):
        def run():
            self.expected = set()
            try:
                function(self, *arguments)
            except Exception:
                self.driver.save_screenshot(PICTURES / f"failed-{function.__name__}.png")
                print(f"# the console has {self._complaints()}")
                self.look("light", DESKTOP)
                raise
            self.new_requests()
            tap.same(self._complaints(), [], "the browser's console")

        if tap.is_selected(name):
            tap.case(name, run)
