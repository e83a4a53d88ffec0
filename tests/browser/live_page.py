"""What a hand does to the live page, and what must come of it: the same for `bruit serve` and the playground."""
from selenium.webdriver.common.action_chains import ActionChains
from selenium.webdriver.common.by import By
from selenium.webdriver.common.keys import Keys
from selenium.webdriver.support.ui import Select

from browser import contrast, set_viewport, wait_for


class LivePageTests:
    """To be mixed into a TestCase that has `driver` and open_live(address_part), which opens the page."""

    # Set by a test that makes the server reject a simulation, which the browser logs as a failed request.
    expects_refusals = False

    def start(self, address_part=""):
        self.open_live(address_part)
        wait_for(self.driver, "document.documentElement.dataset.ready === 'true'", 30)
        self.js("document.getElementById('play').textContent === 'Pause' && document.getElementById('play').click()")

    def js(self, expression):
        return self.driver.execute_script(f"return {expression}")

    def text(self, selector):
        return self.driver.find_element(By.CSS_SELECTOR, selector).text

    def figure(self, name, column=1):
        """Of the whole run; column 0 is the left cluster."""
        return self.js(f"""[...document.querySelectorAll('#figures tr')].find((row) => row.firstChild.textContent === '{name}')
            .querySelectorAll('td')[{column}].textContent""")

    def schedule(self):
        return self.js("document.getElementById('schedule').value")

    def set_time(self, microseconds):
        self.driver.execute_script(
            "const t = document.getElementById('time'); t.value = arguments[0]; t.dispatchEvent(new Event('input'))",
            microseconds)

    def enter(self, name, value):
        self.driver.execute_script(
            "const f = document.getElementById(arguments[0]); f.value = arguments[1];"
            "f.dispatchEvent(new Event('change', { bubbles: true }))", name, value)

    def after_new_run(self, act):
        traces = [self.figure("Trace hash", column) for column in (0, 1)]
        act()
        wait_for(self.driver, f"""['{traces[0]}', '{traces[1]}'].some((trace) =>
            !document.getElementById('figures').textContent.includes(trace))""", 30)

    def click_node(self, node, cluster="right"):
        canvas = self.driver.find_element(By.CSS_SELECTOR, f"#{cluster} canvas")
        x, y = self.driver.execute_async_script("""const [canvas, node, done] = arguments;
            import(new URL('web/cluster_view.js', document.baseURI)).then(({ placeNodes }) => {
              const { clientWidth: width, clientHeight: height } = canvas;
              const [x, y] = placeNodes(25, width, height).at[node];
              done([Math.round(x - width / 2), Math.round(y - height / 2)]); })""", canvas, node)
        ActionChains(self.driver).move_to_element_with_offset(canvas, x, y).click().perform()

    def choose_node(self, node):
        """From the keyboard, whatever was chosen before."""
        self.js("[...document.querySelectorAll('#chosen button')].at(-1)?.click()")
        self.driver.execute_script("document.querySelector('#right canvas').focus()")
        ActionChains(self.driver).send_keys(*[Keys.ARROW_DOWN] * (node + 1)).perform()

    def press(self, text):
        """The button of the chosen nodes; then the new run has come."""
        self.after_new_run(lambda: self.driver.find_element(By.XPATH, f"//*[@id='chosen']/button[text()='{text}']").click())

    def button(self, text):
        return self.driver.find_elements(By.XPATH, f"//*[@id='chosen']/button[text()='{text}']")

    def copy_box(self, name):
        return self.js(f"document.getElementById('{name}').value")

    def holders(self, cluster, time):
        """How many nodes the picture of a cluster says to have the followed value, or "everywhere"."""
        return self.driver.execute_script("""const [cluster, time] = arguments;
            const context = document.querySelector(`#${cluster} canvas`).getContext('2d');
            const texts = [];
            context.fillText = (text) => texts.push(text);
            const slider = document.getElementById('time');
            slider.value = time;
            slider.dispatchEvent(new Event('input'));
            delete context.fillText;
            return texts.join('|').match(/everywhere|on \\d+ of \\d+/)[0];""", cluster, time)

    def test_blames_the_cluster_that_loses_values_in_a_crash(self):
        self.start("#schedule=8s kill n0&schedule=8s restart n0")
        lost = self.figure("Values lost", 0)
        self.assertGreater(int(lost), 300, "n0 had two thirds of 600 values")
        self.assertIn(f"tree loses {lost} values", self.text("#verdict"))
        self.assertIn(f"{lost} lost", self.text("#left"))
        self.assertRegex(self.figure("Verdict", 0), "^failed")
        self.assertEqual((self.figure("Values lost"), self.figure("Verdict")), ("0", "passed"))
        self.assertNotIn("rounds loses", self.text("#verdict"))

    def test_a_crash_takes_the_values_from_a_node(self):
        self.start("#nodes=5&schedule=8s kill n0&schedule=8.5s restart n0")
        Select(self.driver.find_element(By.ID, "value")).select_by_value("3")
        self.assertEqual([self.holders("left", time) for time in (7e6, 8.2e6, 11e6)],
                         ["everywhere", "on 4 of 5", "on 4 of 5"])
        self.assertEqual([self.holders("right", time) for time in (8.2e6, 11e6)], ["on 4 of 5", "everywhere"])

    def test_a_value_that_was_never_acknowledged_is_not_lost(self):
        lines = "scenario 1", "1s kill n4", "2s client 4 broadcast", "3s restart n4", "9s client 0 broadcast"
        self.start("#nodes=5&schedule=" + "%0A".join(lines))
        self.assertEqual(self.js("document.getElementById('value').length"), 3, "both values, and `each in turn`")
        self.assertIn("Nothing is lost", self.text("#verdict"))
        self.assertNotRegex(self.text("#right"), "lost|not delivered")

    def test_a_fault_shows_at_once_between_two_microseconds(self):
        self.start("#nodes=5")
        self.choose_node(1)
        self.js("document.getElementById('time').step = 'any'")  # Playing leaves such times.
        for time, pressed, offered in ((2000000.7, "Kill", "Restart"), (3000000.5, "Restart", "Kill"),
                                       (4000000.9, "Pause node", "Resume")):
            self.set_time(time)
            self.press(pressed)
            self.assertTrue(self.button(offered), time)

    def test_offers_a_link_that_repeats_the_page(self):
        self.start("#nodes=7&latency_ms=30&faults=partition&left=flood")
        self.set_time(2e6)
        self.choose_node(1)
        self.press("Kill")
        traces, link = [self.figure("Trace hash", column) for column in (0, 1)], self.copy_box("link")
        self.js("document.getElementById('details').open = true")
        self.driver.find_element(By.ID, "copy_link").click()
        wait_for(self.driver, "document.querySelector('#copy_link + span').textContent !== ''")
        self.driver.get("about:blank")
        self.driver.get(link)
        wait_for(self.driver, "document.documentElement.dataset.ready === 'true'", 30)
        self.assertEqual([self.figure("Trace hash", column) for column in (0, 1)], traces)

    def test_keeps_the_faults_when_the_scene_changes(self):
        self.start("#nodes=5")
        self.set_time(4e6)
        self.choose_node(4)
        self.press("Kill")
        for name, value, fits in (("seconds", 8, True), ("seed", 2, True), ("nodes", 6, True), ("nodes", 3, False),
                                  ("nodes", 5, True), ("seconds", 3, False), ("seconds", 6, True),
                                  ("faults", "partition", True)):
            self.after_new_run(lambda: self.enter(name, value))
            self.assertEqual("kill n4" in self.schedule(), fits, (name, value))
            self.assertEqual("leaves out: 4s kill n4" in self.text("#omitted"), not fits, (name, value))
            self.assertEqual(self.text("#error"), "")

    def test_shows_a_flood_whose_load_ends_before_a_fault(self):
        self.start("#schedule=8s kill n0")
        strategy = Select(self.driver.find_element(By.CSS_SELECTOR, "#left select"))
        self.after_new_run(lambda: strategy.select_by_value("reliable-flood"))
        self.assertEqual(self.text("#error"), "")
        self.assertIn("8s kill n0. The page has shortened the load", self.text("#omitted"))
        self.after_new_run(lambda: strategy.select_by_value("tree"))
        self.assertIn("kill n0", self.schedule())

    def test_says_that_it_has_shortened_the_load_of_a_flood(self):
        self.start("#nodes=15&rate=400&left=reliable-flood")
        self.assertRegex(self.text("#omitted"), r"^The page has shortened the load to 4\.44\d s")
        self.after_new_run(lambda: self.enter("rate", 10))
        self.assertEqual(self.text("#omitted"), "")

    def apply_schedule(self, text):
        self.driver.execute_script("document.getElementById('schedule').value = arguments[0]", text)
        self.js("document.getElementById('apply').click()")

    def test_an_isolated_node_stays_isolated_in_another_cluster(self):
        self.start("#nodes=5&seconds=3")
        self.set_time(1e6)
        self.choose_node(3)
        self.press("Isolate")
        for nodes in 8, 4, 6:
            self.after_new_run(lambda: self.enter("nodes", nodes))
            self.assertIn("cut n3 <-> " + ",".join(f"n{i}" for i in range(nodes) if i != 3) + "\n", self.schedule())
            self.assertEqual(self.text("#omitted"), "")
            if nodes == 4:  # The text of a schedule lists the peers.
                self.after_new_run(lambda: self.apply_schedule(self.schedule() + "2s kill n1\n"))
        self.after_new_run(lambda: self.enter("nodes", 3))
        self.assertIn("cut n3 <-> others", self.text("#omitted"))

    def test_running_the_schedule_keeps_what_the_scene_has_left_out(self):
        self.start("#nodes=5&seconds=3&schedule=scenario 1%0A4s kill n0%0A1s client 0 broadcast%0A5s client n1 broadcast")
        self.after_new_run(lambda: self.apply_schedule(self.schedule() + "1s pause n2\n"))
        self.after_new_run(lambda: self.enter("seconds", 6))
        for line in "1s pause n2", "4s kill n0", "5s client n1 broadcast":
            self.assertEqual(" ".join(self.schedule().split()).count(line), 1, line)

    def test_a_refusal_loses_no_fault(self):
        self.expects_refusals = True
        scene = "#nodes=5&seconds=3&faults=partition&schedule=2s kill n1"
        for refused in lambda: self.apply_schedule("nonsense"), lambda: self.enter("nodes", 1000):
            self.start(scene)
            schedule = self.schedule()
            refused()
            wait_for(self.driver, "document.getElementById('error').textContent !== ''", 30)
            self.assertEqual(self.js("document.getElementById('faults').value"), "partition")
            self.start(self.js("location.hash"))
            self.assertEqual(self.schedule(), schedule)
        self.open_live(scene.replace("=5", "=1000"))
        wait_for(self.driver, "document.getElementById('error').textContent !== ''", 30)
        self.enter("nodes", 5)
        wait_for(self.driver, "document.documentElement.dataset.ready === 'true'", 30)
        self.assertEqual(self.schedule(), schedule)

    def test_the_legend_tells_a_crashed_node_from_a_late_one(self):
        self.start("#nodes=1")
        late, dead = (self.js(f"getComputedStyle(document.querySelector('.legend .{name}'), '::before').backgroundImage")
                      for name in ("late", "dead"))
        self.assertEqual((late, dead.count("linear-gradient")), ("none", 2), "The picture crosses a crashed node out.")

    def test_the_buttons_of_a_node_are_within_a_low_window(self):
        self.addCleanup(set_viewport, self.driver, 1366, 900)
        set_viewport(self.driver, 1366, 650)
        self.start("#seconds=2")
        self.click_node(3)
        for text in "Kill", "Isolate":
            self.assertTrue(self.driver.execute_script("""const box = arguments[0].getBoundingClientRect();
                return document.elementFromPoint(box.x + 5, box.bottom - 2) === arguments[0]""", *self.button(text)), text)

    def test_the_arrow_keys_move_the_deadline(self):
        self.start("#nodes=5&deadline=990")
        slider = self.driver.find_element(By.ID, "deadline")
        for key, deadline in ((Keys.ARROW_RIGHT, 1000), (Keys.ARROW_UP, 1100), (Keys.ARROW_LEFT, 1000),
                              (Keys.ARROW_DOWN, 990), (Keys.ARROW_LEFT, 980)):
            slider.send_keys(key)
            wait_for(self.driver, f"new URLSearchParams(location.hash.slice(1)).get('deadline') === '{deadline}'", 30)
        self.assertEqual(self.text("#deadline_text"), "980 ms")

    def test_says_at_once_what_it_is_about(self):
        self.start()
        self.assertIn("How late is too late?", self.text("h1"))
        self.assertRegex(self.text("#verdict"), r"2\d times fewer messages\n.*Nothing is lost, nothing is late")
        self.assertAlmostEqual(float(self.figure("Messages/op", 0)), 25, delta=2)
        self.assertAlmostEqual(float(self.figure("Messages/op", 1)), 1, delta=0.1)

    def test_plays_steps_and_rewinds(self):
        self.start()
        self.set_time(0)
        self.assertEqual(self.text("#clock"), "0.000 s")
        self.driver.find_element(By.ID, "play").click()
        wait_for(self.driver, "Number(document.getElementById('time').value) > 1e5", 30)
        self.driver.find_element(By.ID, "play").click()
        stopped = float(self.js("document.getElementById('time').value"))
        self.driver.find_element(By.ID, "forth").click()
        after = float(self.js("document.getElementById('time').value"))
        self.assertGreater(after, stopped)
        self.driver.find_element(By.ID, "back").click()
        self.assertLess(float(self.js("document.getElementById('time').value")), after)
        self.driver.find_element(By.TAG_NAME, "body").send_keys(Keys.ARROW_RIGHT)
        self.assertEqual(float(self.js("document.getElementById('time').value")), after)

    def test_kills_and_heals_nodes_in_both_clusters(self):
        self.start()
        self.set_time(5e6)
        self.click_node(3)
        self.assertIn("n3", self.text("#chosen"))
        self.press("Kill")
        self.assertIn("5000000us kill n3", " ".join(self.schedule().replace("5s ", "5000000us ").split()))
        self.assertEqual(self.text("#clock"), "5.000 s")
        self.set_time(7e6)
        self.press("Restart")
        schedule = self.schedule().split()
        self.assertLess(schedule.index("kill"), schedule.index("restart"))
        self.assertEqual(self.figure("Values lost"), "0")

    def test_cuts_a_link_and_mends_it(self):
        self.start()
        self.set_time(4e6)
        self.click_node(0)
        self.click_node(7, "left")
        self.press("Cut the link")
        self.assertIn("cut n0 <-> n7", self.schedule())
        self.set_time(9e6)
        self.press("Heal")
        self.assertIn("mend n0 <-> n7", self.schedule())
        self.assertEqual(self.figure("Values lost"), "0")
        self.assertEqual(self.figure("All invariants held"), "yes")
        self.after_new_run(lambda: self.js("document.getElementById('clear').click()"))
        self.assertNotIn("cut", self.schedule())

    def test_a_later_deadline_costs_less(self):
        self.start()
        cost = float(self.figure("Messages/op"))
        self.after_new_run(lambda: self.driver.execute_script(
            "const d = document.getElementById('deadline'); d.value = 0.75; d.dispatchEvent(new Event('input'))"))
        self.assertLess(float(self.figure("Messages/op")), cost / 2)
        self.assertIn("deadline=", self.js("location.hash"))

    def test_draws_the_frontier_of_every_strategy(self):
        self.start()
        wait_for(self.driver, "document.documentElement.dataset.frontier === 'complete'", 60)
        self.assertEqual(self.js("document.querySelectorAll('#frontier g').length"), 5)
        self.assertEqual(self.js("document.querySelectorAll('#frontier .bound').length"), 1)
        self.after_new_run(lambda: self.js("document.querySelector('#frontier [data-strategy=flood] .name')"
                                           ".dispatchEvent(new MouseEvent('click', { bubbles: true }))"))
        self.assertGreater(float(self.figure("Messages/op", 0)), 200)

    def test_keeps_rounds_on_the_plot_of_a_fast_network_and_labels_apart(self):
        self.start("#nodes=30&latency_ms=1")
        wait_for(self.driver, "document.documentElement.dataset.frontier === 'complete'", 120)
        boxes = "[...document.querySelectorAll('#frontier {}')].map((shape) => shape.getBoundingClientRect().toJSON())"
        ring = self.js(boxes.format(".here"))[1]
        points = self.js(boxes.format("[data-strategy=rounds] .point"))
        self.assertLess(ring["x"], max(point["x"] for point in points), "the curve reaches the run that is shown")
        labels = self.js(boxes.format("text"))
        for index, a in enumerate(labels):
            for b in labels[:index]:
                apart = a["right"] <= b["left"] or b["right"] <= a["left"] or a["bottom"] <= b["top"] or b["bottom"] <= a["top"]
                self.assertTrue(apart, (a, b))

    def test_follows_a_value(self):
        self.start()
        Select(self.driver.find_element(By.ID, "value")).select_by_value("40")
        self.assertGreater(float(self.js("document.getElementById('time').value")), 0)

    def test_nodes_are_chosen_and_broken_without_a_pointer(self):
        self.start()
        self.set_time(5e6)
        self.driver.execute_script("document.querySelector('#right canvas').focus()")
        ActionChains(self.driver).send_keys(Keys.ARROW_DOWN, Keys.ARROW_DOWN).perform()
        self.assertEqual(self.text("#chosen strong"), "n1")
        ActionChains(self.driver).key_down(Keys.SHIFT).send_keys(Keys.ARROW_UP).key_up(Keys.SHIFT).perform()
        self.assertEqual(self.text("#chosen strong"), "n1 and n0")
        self.press("Cut the link")
        self.assertIn("cut n1 <-> n0", self.schedule())
        self.choose_node(2)
        kill = self.driver.find_element(By.XPATH, "//*[@id='chosen']/button[text()='Kill']")
        self.after_new_run(lambda: kill.send_keys(Keys.ENTER))
        self.assertEqual(self.js("document.activeElement.textContent"), "Restart")
        ActionChains(self.driver).send_keys(Keys.ESCAPE).perform()
        self.assertIn("Click a node", self.text("#chosen"))
        self.assertEqual(self.js("document.activeElement.tagName"), "CANVAS")

    def test_has_no_nonsense_where_there_is_nothing_to_compare(self):
        for address, told in (("#nodes=1", "tree and rounds sent nothing"), ("#latency_ms=0", "fewer messages"), ("#seconds=0.1&rate=1", "No values")):
            self.start(address)
            wait_for(self.driver, "document.documentElement.dataset.frontier === 'complete'", 60)
            self.assertIn(told, self.text("#verdict"))
            self.assertEqual(self.text("#error"), "", address)
            self.assertNotRegex(self.js("document.querySelector('main').innerHTML"), "NaN|Infinity", address)

    def test_says_who_is_late(self):
        self.start("#deadline=120")
        self.assertIn("But tree is too late.", self.text("#verdict"))

    def test_does_not_praise_a_cluster_that_is_dead(self):
        self.start("#nodes=2")
        for time, told in ((2e6, "A crash destroyed the only copy"), (0, "tree sent nothing")):
            self.set_time(time)
            for node in (0, 1):
                self.choose_node(node)
                self.press("Kill")
            self.assertIn(told, self.text("#verdict"))
            self.assertNotRegex(self.text("#verdict"), "Nothing is lost|Infinity")
            self.after_new_run(lambda: self.js("document.getElementById('clear').click()"))

    def test_an_address_keeps_what_was_chosen(self):
        self.start("#nodes=5&latency_ms=20&left=flood&deadline=200")
        self.assertIn("all 5 nodes", self.text("#setting"))
        self.assertEqual(self.js("document.querySelector('#left select').value"), "flood")
        self.assertEqual(self.text("#deadline_text"), "200 ms")

    def test_an_address_keeps_what_was_broken(self):
        self.start("#nodes=5")
        self.set_time(2e6)
        self.choose_node(1)
        self.press("Kill")
        trace, address = self.figure("Trace hash"), self.js("location.hash")
        self.start()
        self.assertNotEqual(self.figure("Trace hash"), trace)
        self.after_new_run(lambda: self.driver.execute_script("location.hash = arguments[0]", address))
        self.assertEqual(self.figure("Trace hash"), trace, "in a page that was open")
        self.start(address)
        self.assertIn("kill n1", self.schedule())
        self.assertEqual(self.figure("Trace hash"), trace)

    def test_breaks_also_what_is_still_on_its_way(self):
        self.start("#faults=partition")
        self.set_time(3e6)
        self.choose_node(0)
        before = self.schedule()
        self.after_new_run(lambda: (self.enter("seed", "5"), self.js(
            "[...document.querySelectorAll('#chosen button')].find((one) => one.textContent === 'Kill').click()")))
        wait_for(self.driver, "document.getElementById('schedule').value.includes('kill n0')", 30)
        self.assertNotIn(before.split("\n")[1], self.schedule(), "the faults of the new seed")

    def test_goes_on_after_a_schedule_that_is_refused(self):
        self.expects_refusals = True
        self.start()
        self.set_time(3e6)
        self.choose_node(0)
        self.driver.execute_script("document.getElementById('schedule').value = 'nonsense'")
        self.js("document.getElementById('apply').click()")
        wait_for(self.driver, "document.getElementById('error').textContent !== ''", 30)
        self.press("Kill")
        self.assertIn("kill n0", self.schedule())

    def test_says_what_is_wrong_with_what_was_asked_and_goes_on(self):
        self.expects_refusals = True
        self.start()
        self.enter("nodes", "1000")
        wait_for(self.driver, "document.getElementById('error').textContent !== ''", 30)
        self.assertIn("expected a number from 1 to 100", self.text("#error"))
        self.after_new_run(lambda: self.enter("nodes", "5"))
        self.assertEqual(self.text("#error"), "")

    def test_can_be_read(self):
        self.start("#left=batched-tree&right=tree")
        for place in ("#left select", "#right select", "#verdict strong", "#setting", "#left .sent b"):
            self.assertGreaterEqual(contrast(self.driver, place), 4.5, place)

    def test_is_as_wide_as_the_screen(self):
        for width in (390, 1280):
            set_viewport(self.driver, width, 844)
            self.start()
            self.assertEqual(self.js("document.documentElement.scrollWidth"), width)
        set_viewport(self.driver, 1366, 900)
