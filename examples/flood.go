// A broadcast node that forwards each new value once. It never retransmits, so `bruit hunt` finds a lost value.
package main

import (
	"encoding/json"
	"os"
)

type Object = map[string]any

func main() {
	in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	nodes, values, seen := []any{}, []any{}, map[any]bool{}
	for {
		var message struct {
			Src, Dest string
			Body      Object
		}
		if in.Decode(&message) != nil {
			return
		}
		send := func(to any, body Object) { out.Encode(Object{"src": message.Dest, "dest": to, "body": body}) }
		body := message.Body
		reply := Object{"type": body["type"].(string) + "_ok", "in_reply_to": body["msg_id"]}
		switch value := body["message"]; body["type"] {
		case "init":
			nodes = body["node_ids"].([]any)
		case "read":
			reply["messages"] = values
		case "broadcast":
			if !seen[value] {
				seen[value], values = true, append(values, value)
				for _, node := range nodes {
					if node != message.Dest && node != message.Src {
						send(node, Object{"type": "broadcast", "message": value})
					}
				}
			}
		}
		if body["msg_id"] != nil {
			send(message.Src, reply)
		}
	}
}
