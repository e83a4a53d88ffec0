// The node of examples/broadcast.go, with the standard library only.
use std::collections::{hash_map::RandomState, HashMap, HashSet};
use std::hash::{BuildHasher, Hasher};
use std::sync::mpsc;
use std::time::{Duration, Instant};

// The scalar or the flat array after "key":
fn field(line: &str, key: &str) -> Vec<String> {
    let rest = line.split_once(&format!("\"{key}\":")).map_or("", |parts| parts.1);
    let end = if rest.starts_with('[') { rest.find(']') } else { rest.find([',', '}']) };
    let words = rest[..end.unwrap_or(0)].split(['[', '"', ',', ' ']);
    words.filter(|word| !word.is_empty()).map(String::from).collect()
}

fn messages<'a>(values: impl IntoIterator<Item = &'a String>) -> String {
    format!(",\"messages\":[{}]", values.into_iter().cloned().collect::<Vec<_>>().join(","))
}

#[derive(Default)]
struct Node {
    name: String,
    values: HashSet<String>,
    unacknowledged: HashMap<String, HashSet<String>>,
}

impl Node {
    fn send(&self, dest: &str, kind: &str, fields: &str) {
        println!(r#"{{"src":"{}","dest":"{dest}","body":{{"type":"{kind}"{fields}}}}}"#, self.name);
    }

    fn handle(&mut self, line: &str) {
        let (src, kind) = (&field(line, "src")[0], &field(line, "type")[0]);
        let mut fields: String = field(line, "msg_id").iter().map(|id| format!(",\"in_reply_to\":{id}")).collect();
        match kind.as_str() {
            "init" => {
                self.name = field(line, "node_id").remove(0);
                let peers = field(line, "node_ids").into_iter().filter(|peer| *peer != self.name);
                self.unacknowledged = peers.map(|peer| (peer, HashSet::new())).collect();
            }
            "broadcast" => {
                for known in self.unacknowledged.values_mut().chain([&mut self.values]) {
                    known.extend(field(line, "message"));
                }
            }
            "read" => fields += &messages(&self.values),
            "gossip" => {
                self.values.extend(field(line, "messages"));
                fields += &messages(&field(line, "messages"));
            }
            "gossip_ok" => {
                let done = field(line, "messages");
                return self.unacknowledged.get_mut(src).unwrap().retain(|value| !done.contains(value));
            }
            _ => {}
        }
        self.send(src, &format!("{kind}_ok"), &fields);
    }

    // Returns the time until the next call.
    fn retransmit(&self) -> Duration {
        for (peer, pending) in self.unacknowledged.iter().filter(|(_, pending)| !pending.is_empty()) {
            self.send(peer, "gossip", &messages(pending));
        }
        Duration::from_millis(100 + RandomState::new().build_hasher().finish() % 100)
    }
}

fn main() {
    let (sender, lines) = mpsc::channel();
    std::thread::spawn(move || std::io::stdin().lines().for_each(|line| sender.send(line.unwrap()).unwrap()));
    let (mut node, mut due) = (Node::default(), Instant::now());
    loop {
        match lines.recv_timeout(due.saturating_duration_since(Instant::now())) {
            Ok(line) => node.handle(&line),
            Err(mpsc::RecvTimeoutError::Timeout) => due = Instant::now() + node.retransmit(),
            Err(mpsc::RecvTimeoutError::Disconnected) => return,
        }
    }
}
