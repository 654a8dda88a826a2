//! A real browser, driven by WebDriver. It is headless Chromium, or Firefox if `QUORATE_GECKODRIVER` names that browser's driver.

use crate::program::{DEADLINE, wait_for};
use fantoccini::elements::Element;
use fantoccini::key::Key;
use fantoccini::wd::WindowHandle;
use fantoccini::{Client, ClientBuilder, Locator};
use serde_json::{Value, json};
use std::fs::{self, File};
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};
use tokio::runtime::Runtime;

/// The window size and display settings that the browser presents to a page.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Look {
    pub(crate) name: &'static str,
    pub(crate) width: u32,
    pub(crate) dark: bool,
}

pub(crate) const WIDE: Look = Look { name: "wide", width: 1280, dark: false };
pub(crate) const DARK: Look = Look { name: "dark", width: 1280, dark: true };
pub(crate) const PHONE: Look = Look { name: "phone", width: 390, dark: false };
pub(crate) const SMALL_PHONE: Look = Look { name: "small-phone", width: 320, dark: false };
/// The height of a phone whose screen is 390 px wide.
const PHONE_HEIGHT: u32 = 844;
const HEIGHT: u32 = 1_000;

/// A browser with one window, which is closed on drop.
pub(crate) struct Browser {
    driver: Child,
    is_firefox: bool,
    /// The URL of the WebDriver session, which takes WebDriver and Chromium commands.
    session: String,
    client: Client,
    runtime: Runtime,
    folder: tempfile::TempDir,
}

impl Browser {
    pub(crate) fn start() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let output = folder.path().join("output");
        let gecko = std::env::var_os("QUORATE_GECKODRIVER");
        let is_firefox = gecko.is_some();
        let mut driver = Command::new(gecko.unwrap_or_else(|| "chromedriver".into()));
        driver.arg("--port=0").stdin(Stdio::null()).stdout(File::create(&output).unwrap());
        if is_firefox {
            driver.arg("--websocket-port=0");
        }
        let driver = driver
            .spawn()
            .unwrap_or_else(|error| panic!("chromedriver, of Debian's chromium-driver: {error}"));
        let port = wait_for("the driver says its port", || {
            let output = fs::read_to_string(&output).unwrap();
            let before = if is_firefox { "Listening on 127.0.0.1:" } else { "successfully on port " };
            output.split_once(before)?.1.split_once(['.', '\n'])?.0.parse::<u16>().ok()
        });
        let mut flags = vec!["--headless=new".to_owned(), "--disable-gpu".to_owned()];
        flags.push(format!("--user-data-dir={}", folder.path().join("profile").display()));
        // Chromium's own sandbox does not start as root.
        flags.push("--no-sandbox".to_owned());
        let capabilities = json!({
            "goog:chromeOptions": { "args": flags },
            // An accessibility check of a long page can exceed the default of 30 seconds on a busy machine.
            "timeouts": { "script": 300_000 },
            "moz:firefoxOptions": {
                "args": ["-headless"],
                "prefs": { "browser.download.folderList": 2, "browser.download.dir": folder.path() },
            },
            "goog:loggingPrefs": { "browser": "ALL" },
        });
        let Value::Object(capabilities) = capabilities else { unreachable!() };
        let runtime = Runtime::new().unwrap();
        let url = format!("http://127.0.0.1:{port}");
        let mut builder = ClientBuilder::new(hyper_util::client::legacy::connect::HttpConnector::new());
        let client = runtime.block_on(builder.capabilities(capabilities).connect(&url)).unwrap();
        let id = runtime.block_on(client.session_id()).unwrap().unwrap();
        let browser =
            Self { driver, is_firefox, session: format!("{url}/session/{id}"), client, runtime, folder };
        browser.look(WIDE);
        browser
    }

    fn command(&self, path: &str, body: &Value) -> Value {
        let answer = ureq::post(format!("{}/{path}", self.session)).send_json(body).unwrap();
        answer.into_body().read_json::<Value>().unwrap()["value"].take()
    }

    /// Sends a command of the Chrome DevTools Protocol.
    pub(crate) fn chromium(&self, name: &str, parameters: &Value) {
        self.command("goog/cdp/execute", &json!({ "cmd": name, "params": parameters }));
    }

    pub(crate) fn look(&self, look: Look) {
        let phone = look.width < 600;
        let height = if phone { PHONE_HEIGHT } else { HEIGHT };
        if self.is_firefox {
            return self.runtime.block_on(self.client.set_window_size(look.width, height)).unwrap();
        }
        let scheme = if look.dark { "dark" } else { "light" };
        let feature = json!({ "name": "prefers-color-scheme", "value": scheme });
        self.chromium("Emulation.setEmulatedMedia", &json!({ "features": [feature] }));
        let size = json!({ "width": look.width, "height": height, "deviceScaleFactor": 1, "mobile": phone });
        self.chromium("Emulation.setDeviceMetricsOverride", &size);
    }

    pub(crate) fn run_scripts(&self, run: bool) {
        self.chromium("Emulation.setScriptExecutionDisabled", &json!({ "value": !run }));
    }

    pub(crate) fn open(&self, url: &str) {
        self.runtime.block_on(self.client.goto(url)).unwrap();
    }

    pub(crate) fn reload(&self) {
        self.runtime.block_on(self.client.refresh()).unwrap();
    }

    /// Opens a page in another window, which stays visible, and switches to it.
    pub(crate) fn open_window(&self, url: &str) -> WindowHandle {
        let window = self.runtime.block_on(self.client.new_window(false)).unwrap().handle;
        self.switch_to(&window);
        self.open(url);
        window
    }

    pub(crate) fn switch_to(&self, window: &WindowHandle) {
        self.runtime.block_on(self.client.switch_to_window(window.clone())).unwrap();
    }

    /// Returns the content of a form's field.
    pub(crate) fn value(&self, css: &str) -> String {
        self.runtime.block_on(self.find(css).prop("value")).unwrap().unwrap()
    }

    /// Checks whether the start of an element can be seen without scrolling.
    pub(crate) fn is_on_screen(&self, css: &str) -> bool {
        let script = format!(
            "const {{ top, left, right, height }} = document.querySelector({}).getBoundingClientRect();
             return height > 0 && top >= 0 && top + Math.min(height, 40) <= innerHeight && left >= 0 && right <= innerWidth",
            json!(css)
        );
        self.run(&script) == true
    }

    pub(crate) fn url(&self) -> String {
        self.runtime.block_on(self.client.current_url()).unwrap().to_string()
    }

    fn find(&self, css: &str) -> Element {
        self.runtime
            .block_on(self.client.find(Locator::Css(css)))
            .unwrap_or_else(|error| panic!("{css}: {error}"))
    }

    /// Returns the visible text of the first element that matches a CSS selector, if there is one.
    pub(crate) fn text(&self, css: &str) -> Option<String> {
        self.runtime.block_on(async {
            // A live page may have renewed the element by now.
            self.client.find(Locator::Css(css)).await.ok()?.text().await.ok()
        })
    }

    pub(crate) fn wait_for_text(&self, css: &str, part: &str) -> String {
        let mut last = None;
        let deadline = Instant::now() + DEADLINE;
        while Instant::now() < deadline {
            last = self.text(css);
            if let Some(text) = last.take_if(|text| text.contains(part)) {
                return text;
            }
            std::thread::sleep(Duration::from_millis(50));
        }
        panic!("no {part:?} in {css}, where this is: {last:?}")
    }

    pub(crate) fn click(&self, css: &str) {
        self.runtime.block_on(self.find(css).click()).unwrap();
    }

    /// Types into a field. A line break presses Enter, which Firefox's driver would not do by itself.
    pub(crate) fn fill(&self, css: &str, text: &str) {
        let keys = text.replace('\n', &Key::Enter);
        self.runtime.block_on(self.find(css).send_keys(&keys)).unwrap();
    }

    /// Clicks a download link, waits for the file `name`, and returns its path.
    pub(crate) fn download(&self, css: &str, name: &str) -> String {
        if !self.is_firefox {
            let behaviour = json!({ "behavior": "allow", "downloadPath": self.folder.path() });
            self.chromium("Browser.setDownloadBehavior", &behaviour);
        }
        self.click(css);
        let file = self.folder.path().join(name);
        wait_for("the file is saved", || file.metadata().ok().filter(|file| file.len() > 0));
        file.display().to_string()
    }

    /// Runs a script in the page, and returns its result.
    pub(crate) fn run(&self, script: &str) -> Value {
        self.runtime.block_on(self.client.execute(script, Vec::new())).unwrap()
    }

    /// Runs a script that ends by calling its last argument.
    pub(crate) fn run_async(&self, script: &str) -> Value {
        self.runtime.block_on(self.client.execute_async(script, Vec::new())).unwrap()
    }

    /// Returns the browser's errors since the last call, such as script errors and content security policy
    /// violations. Firefox's driver has no log.
    pub(crate) fn complaints(&self) -> Vec<String> {
        if self.is_firefox {
            return Vec::new();
        }
        let log = self.command("se/log", &json!({ "type": "browser" }));
        let all = log.as_array().unwrap().iter();
        all.filter(|entry| entry["level"] != "INFO" && entry["level"] != "DEBUG")
            .map(|entry| entry["message"].to_string())
            .collect()
    }

    /// Saves a screenshot, if `QUORATE_SCREENSHOTS` names a directory.
    pub(crate) fn keep_screenshot(&self, name: &str) {
        let Some(folder) = std::env::var_os("QUORATE_SCREENSHOTS").map(PathBuf::from) else { return };
        fs::create_dir_all(&folder).unwrap();
        let picture = self.runtime.block_on(self.client.screenshot()).unwrap();
        fs::write(folder.join(format!("{name}.png")), picture).unwrap();
    }
}

impl Drop for Browser {
    fn drop(&mut self) {
        // The driver ends its browser with the session, and would leave it behind otherwise.
        let _ = self.runtime.block_on(self.client.clone().close());
        let _ = self.driver.kill();
        let _ = self.driver.wait();
    }
}
