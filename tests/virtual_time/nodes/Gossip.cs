// The node of examples/broadcast.go, with a task for each request.
using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.Json.Nodes;
using System.Threading.Tasks;

var name = "";
var values = new HashSet<int>();
var unacknowledged = new Dictionary<string, HashSet<int>>();

void Post(string dest, JsonObject body) =>
    Console.WriteLine(new JsonObject { ["src"] = name, ["dest"] = dest, ["body"] = body }.ToJsonString());

JsonArray ToJson(IEnumerable<int> numbers) => new(numbers.Select(number => (JsonNode)number).ToArray());

void Handle(JsonNode request)
{
    var (src, body) = ((string)request["src"], request["body"]);
    var messages = body["messages"]?.AsArray().Select(number => (int)number).ToList();
    var reply = new JsonObject { ["type"] = $"{body["type"]}_ok" };
    if (body["msg_id"] is { } id) reply["in_reply_to"] = (long)id;
    switch ((string)body["type"])
    {
        case "init":
            name = (string)body["node_id"];
            foreach (string peer in body["node_ids"].AsArray()) if (peer != name) unacknowledged[peer] = new();
            break;
        case "broadcast":
            foreach (var known in unacknowledged.Values.Append(values)) known.Add((int)body["message"]);
            break;
        case "read":
            reply["messages"] = ToJson(values);
            break;
        case "gossip":
            values.UnionWith(messages);
            reply["messages"] = ToJson(messages);
            break;
        case "gossip_ok":
            unacknowledged[src].ExceptWith(messages);
            return;
    }
    Post(src, reply);
}

_ = Task.Run(async () =>
{
    while (true)
    {
        await Task.Delay(Random.Shared.Next(100, 200));
        lock (values)
            foreach (var (peer, pending) in unacknowledged.Where(entry => entry.Value.Count > 0))
                Post(peer, new() { ["type"] = "gossip", ["messages"] = ToJson(pending) });
    }
});
while (await Console.In.ReadLineAsync() is { } line)
    _ = Task.Run(() => { lock (values) Handle(JsonNode.Parse(line)); });
